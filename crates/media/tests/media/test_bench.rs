//! Probes, plans and encodes sources in the same way as the jobs of the service.

use std::path::{Path, PathBuf};
use std::sync::Mutex;

use futures_util::FutureExt;
use tokio_util::sync::CancellationToken;
use triton_api::Generation;
use triton_media::{
    AudioRendition, Encoded, Growth, INIT_FILE, Limits, Pipeline, PipelineError, Plan, Presentation, RenditionName,
    RenditionOutput, Settings, Source, SourceInfo, Track, VideoRendition,
    sandbox::{Sandbox, SandboxMode},
    segment_file,
};

use crate::range_server::FileServer;

/// The program that starts ffmpeg in the sandbox.
pub(crate) const LAUNCHER: &str = env!("CARGO_BIN_EXE_sandbox-launcher");

/// A directory of sources, a file server for it, and a pipeline.
pub(crate) struct TestBench {
    pub(crate) directory: tempfile::TempDir,
    pub(crate) server: FileServer,
    pub(crate) pipeline: Pipeline,
}

/// All renditions of one source, in files with the paths that players request.
pub(crate) struct Published {
    pub(crate) root: PathBuf,
    pub(crate) plan: Plan,
    pub(crate) video: Vec<Track>,
    pub(crate) audio: Vec<Track>,
}

impl TestBench {
    pub(crate) async fn start() -> Self {
        Self::with_limits(Limits::default()).await
    }

    pub(crate) async fn with_limits(limits: Limits) -> Self {
        Self::with_settings(Settings { limits, preset: Some("ultrafast".to_owned()), ..Settings::default() }).await
    }

    /// For tests of the encoded stream. The preset that users get is slower, and orders the frames differently.
    pub(crate) async fn with_default_preset() -> Self {
        Self::with_settings(Settings::default()).await
    }

    /// For tests of what changes if several threads decode.
    pub(crate) async fn with_threads(threads: u32) -> Self {
        Self::with_threads_and_settings(
            threads,
            Settings { preset: Some("ultrafast".to_owned()), ..Settings::default() },
        )
        .await
    }

    pub(crate) async fn with_settings(settings: Settings) -> Self {
        Self::with_threads_and_settings(1, settings).await
    }

    async fn with_threads_and_settings(threads: u32, settings: Settings) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let server = FileServer::start(directory.path()).await;
        let launcher = Sandbox::detect(SandboxMode::Required, LAUNCHER.into(), directory.path().to_owned());
        let settings = Settings { threads, sandbox: launcher.await.unwrap(), ..settings };
        let pipeline = Pipeline::detect(settings).await.unwrap();
        Self { directory, server, pipeline }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(crate) async fn probe(&self, name: &str) -> Result<SourceInfo, PipelineError> {
        self.pipeline.probe(&self.server.source(name), &CancellationToken::new()).await
    }

    /// The plan that the service would make.
    pub(crate) async fn plan(&self, name: &str) -> Plan {
        let info = self.probe(name).await.unwrap();
        self.pipeline.plan(info, &self.server.source(name), &CancellationToken::new()).await.unwrap()
    }

    pub(crate) async fn encode_chunk(&self, plan: &Plan, index: u32, source: &Source) -> Encoded {
        let cancel = CancellationToken::new();
        self.pipeline.encode_chunk(plan, index, source, self.directory.path(), |_| (), &cancel).await.unwrap()
    }

    /// Probes and encodes the source `name`. The renditions are written to `{name}.out/`.
    pub(crate) async fn publish(&self, name: &str) -> Published {
        let info = self.probe(name).await.unwrap();
        self.publish_plan(name, Plan::new(info)).await
    }

    pub(crate) async fn publish_plan(&self, name: &str, plan: Plan) -> Published {
        let source = self.server.source(name);
        let root = self.path(&format!("{name}.out"));
        let mut video = Vec::new();
        for chunk in &plan.grid.chunks {
            let encoded = self.encode_chunk(&plan, chunk.index, &source).await;
            encoded.renditions.iter().for_each(|output| publish_output(&root, output, &mut video));
            if !plan.extra.is_empty() {
                let cancel = CancellationToken::new();
                let work = self.directory.path();
                let extra =
                    self.pipeline.encode_extra(&plan, chunk.index, &source, work, |_| (), &cancel).await.unwrap();
                extra.renditions.iter().for_each(|output| publish_output(&root, output, &mut video));
            }
        }
        Published { video, ..self.publish_audio(name, plan).await }
    }

    /// Encodes only the audio.
    pub(crate) async fn publish_audio(&self, name: &str, plan: Plan) -> Published {
        self.judge_audio(name, plan).await.0
    }

    /// Like [`Self::publish_audio`], with the verdict on each track.
    pub(crate) async fn judge_audio(&self, name: &str, plan: Plan) -> (Published, Vec<triton_media::SoundVerdict>) {
        let source = self.server.source(name);
        let root = self.path(&format!("{name}.out"));
        let mut audio = Vec::new();
        let mut verdicts = Vec::new();
        for position in 0..plan.audio.len() {
            let cancel = CancellationToken::new();
            let tracks = Mutex::new(&mut audio);
            let on_segments = |output: RenditionOutput| {
                publish_output(&root, &output, &mut tracks.lock().unwrap());
                std::future::ready(Ok::<_, PipelineError>(())).boxed()
            };
            let work = self.directory.path();
            let verdict =
                self.pipeline.encode_audio(&plan, position, &source, work, |_| (), on_segments, &cancel).await;
            verdicts.push(verdict.unwrap());
        }
        (Published { root, plan, video: Vec::new(), audio }, verdicts)
    }
}

/// Copies one output below `{root}/1/` and adds it to the tracks.
pub(crate) fn publish_output(root: &Path, output: &RenditionOutput, tracks: &mut Vec<Track>) {
    let folder = root.join("1").join(output.rendition.as_str());
    std::fs::create_dir_all(&folder).unwrap();
    let init = folder.join(INIT_FILE);
    if init.exists() {
        assert_eq!(output.init, std::fs::read(&init).unwrap(), "all chunks share the init segment");
    } else {
        std::fs::write(&init, &output.init).unwrap();
    }
    for segment in &output.segments {
        let copied = std::fs::copy(&segment.path, folder.join(segment_file(segment.number))).unwrap();
        assert_eq!(copied, segment.bytes_len);
    }
    let part = output.track();
    match tracks.iter_mut().find(|track| track.name == part.name) {
        Some(track) => track.segments.extend(part.segments),
        None => tracks.push(part),
    }
}

impl Published {
    /// Init segment and media segments of one rendition in one file.
    pub(crate) fn assembled(&self, track: &Track) -> String {
        let folder = self.root.join("1").join(track.name.as_str());
        let mut bytes = std::fs::read(folder.join(INIT_FILE)).unwrap();
        for segment in &track.segments {
            bytes.extend(std::fs::read(folder.join(segment_file(segment.number))).unwrap());
        }
        let path = folder.join("assembled.mp4");
        std::fs::write(&path, bytes).unwrap();
        path.to_str().unwrap().to_owned()
    }

    pub(crate) fn presentation(&self, growth: Growth) -> Presentation {
        let rung = |name: &RenditionName| self.plan.video_renditions().find(|rung| rung.name == *name).unwrap();
        let video = self.video.iter().map(|track| VideoRendition {
            width: rung(&track.name).width,
            height: rung(&track.name).height,
            frame_rate: self.plan.info.video.frame_rate,
            has_captions: self.plan.info.video.has_captions,
            track: track.clone(),
        });
        let audio = self.audio.iter().zip(&self.plan.audio).map(|(track, plan)| AudioRendition {
            track: track.clone(),
            language: plan.track.language.clone(),
            title: plan.track.title.clone(),
            describes_video: plan.track.describes_video,
            is_mono: self.plan.is_mono(),
        });
        Presentation::new("1".parse::<Generation>().unwrap(), growth, video.collect(), audio.collect())
    }

    /// Writes both manifests and all playlists next to the segments.
    pub(crate) fn write_manifests(&self, presentation: &Presentation) {
        std::fs::write(self.root.join("manifest.mpd"), presentation.dash_manifest()).unwrap();
        std::fs::write(self.root.join("master.m3u8"), presentation.hls_master()).unwrap();
        for track in self.video.iter().chain(&self.audio) {
            let playlist = presentation.hls_media(&track.name).unwrap();
            std::fs::write(self.root.join("1").join(track.name.as_str()).join("index.m3u8"), playlist).unwrap();
        }
    }
}
