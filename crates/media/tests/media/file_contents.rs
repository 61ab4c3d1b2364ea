//! The parts of a file beside its video track: unusual text tracks, chapters, locations and empty audio tracks.

use tokio_util::sync::CancellationToken;
use triton_api::rest::file_notice::kind;
use triton_media::{ExtractedText, Notice, SourceInfo};

use crate::{
    fixture::{make, words},
    test_bench::TestBench,
};

/// Makes a video of four seconds. `files` are further inputs, as names and contents.
fn make_video(bench: &TestBench, name: &str, files: &[(&str, &str)], options: &str) {
    let mut inputs: Vec<String> = words("-f lavfi -i testsrc2=s=64x36:r=5:d=4").into_iter().map(Into::into).collect();
    for (file, content) in files {
        std::fs::write(bench.path(file), content).unwrap();
        inputs.extend(["-i".to_owned(), bench.path(file).to_str().unwrap().to_owned()]);
    }
    make(&bench.path(name), &inputs, &format!("-c:v libx264 -preset ultrafast -pix_fmt yuv420p {options}"));
}

/// Replaces the first occurrence of `old` in a file with as many other bytes.
fn patch(bench: &TestBench, name: &str, old: &[u8], new: &[u8]) {
    let mut file = std::fs::read(bench.path(name)).unwrap();
    let at = file.windows(old.len()).position(|window| window == old).unwrap();
    file[at..at + old.len()].copy_from_slice(new);
    std::fs::write(bench.path(name), file).unwrap();
}

async fn extract(bench: &TestBench, name: &str) -> (SourceInfo, ExtractedText) {
    let info = bench.probe(name).await.unwrap();
    let (source, cancel) = (bench.server.source(name), CancellationToken::new());
    let extracted = bench.pipeline.captions(&info, &source, bench.directory.path(), &cancel).await.unwrap();
    (info, extracted)
}

fn subrip(text: &str) -> String {
    format!("1\n00:00:01,000 --> 00:00:02,000\n{text}\n")
}

/// The last line of each track.
fn last_lines(extracted: &ExtractedText) -> Vec<Option<&str>> {
    extracted.texts.iter().map(|text| text.as_deref()?.lines().last()).collect()
}

fn kinds(info: &SourceInfo) -> Vec<&str> {
    info.notices.iter().map(|notice| notice.kind.as_str()).collect()
}

#[tokio::test]
async fn ass_track_that_declares_fewer_columns_keeps_exactly_its_text() {
    let bench = TestBench::start().await;
    let script = |columns: &str| {
        format!(
            "[Script Info]\nScriptType: v4.00+\n\n[Events]\nFormat: Layer, Start, End, Style, Text\n\
             Dialogue: 0,0:00:01.00,0:00:02.00,Default,{columns}Un, deux, trois, quatre, cinq, six, sept.\n"
        )
    };
    let (padded, plain) = (script("Zoé,0,0,0,,"), script(""));
    make_video(&bench, "a.mkv", &[("a.ass", &padded), ("b.ass", &plain)], "-map 0 -map 1 -map 2 -c:s copy");
    let (_, extracted) = extract(&bench, "a.mkv").await;
    let lines = last_lines(&extracted);
    assert!(lines[0].unwrap().ends_with("Un, deux, trois, quatre, cinq, six, sept."), "{lines:?}");
    assert!(!lines[0].unwrap().contains("0,"), "{lines:?}");
    assert_eq!(lines[1], Some("Un, deux, trois, quatre, cinq, six, sept."));
}

#[tokio::test]
async fn webvtt_track_of_matroska_is_read_and_another_unknown_track_is_reported() {
    let bench = TestBench::start().await;
    // ffmpeg cannot write this codec, so a WebM track with a longer name gets its name. Its packets begin with two
    // lines for the identifier and the settings of the cue.
    let (webvtt, other) = ("WEBVTT\n\n00:01.000 --> 00:02.000\nBom <i>dia</i>\n", subrip("Hyvää huomenta"));
    let options = "-map 0 -map 1 -map 2 -c:s copy -metadata:s:s:0 language=por -write_crc32 0";
    make_video(&bench, "a.mkv", &[("a.vtt", webvtt), ("b.srt", &other)], options);
    patch(&bench, "a.mkv", b"D_WEBVTT/SUBTITLES", b"S_TEXT/WEBVTT\0\0\0\0\0");
    patch(&bench, "a.mkv", b"\n\nBom", b"E bom");
    let (info, extracted) = extract(&bench, "a.mkv").await;
    let tags: Vec<String> = info.text_tracks().map(|track| track.language().to_string()).collect();
    assert_eq!(tags, ["und", "pt"]);
    assert_eq!(last_lines(&extracted), [Some("Hyvää huomenta"), Some("E bom <i>dia</i>")]);
    assert!(info.notices.is_empty() && extracted.notices.is_empty());

    patch(&bench, "a.mkv", b"S_TEXT/WEBVTT", b"S_TEXT/USF\0\0\0");
    let info = bench.probe("a.mkv").await.unwrap();
    assert_eq!((info.text_tracks().count(), kinds(&info)), (1, vec![kind::UNREADABLE_SUBTITLES]));
}

#[tokio::test]
async fn withheld_and_damaged_tracks_are_reported_and_the_others_survive() {
    let bench = TestBench::start().await;
    let (damaged, log, good) = (subrip("Dobrý den"), subrip("[iso: 100] [latitude: 50.08]"), subrip("Guten Tag"));
    let files = [("a.srt", &*damaged), ("b.srt", &*log), ("c.srt", &*good)];
    make_video(&bench, "a.mp4", &files, "-map 0 -map 1 -map 2 -map 3 -c:s mov_text");
    patch(&bench, "a.mp4", "Dobrý".as_bytes(), b"Dobr\xfd\xfd");
    let (_, extracted) = extract(&bench, "a.mp4").await;
    assert_eq!(last_lines(&extracted), [None, None, Some("Guten Tag")]);
    assert_eq!(extracted.notices, [Notice::UnreadableSubtitles, Notice::Location]);
}

#[tokio::test]
async fn television_captions_in_a_track_of_their_own_become_text() {
    let bench = TestBench::start().await;
    let hola = "Scenarist_SCC V1.0\n\n00:00:01:00\t9420 9420 94ae 94ae 9470 9470 c8ef ec61 942f 942f\n\n\
                00:00:03:00\t942c 942c\n";
    make_video(&bench, "a.mov", &[("a.scc", hola)], "-map 0 -map 1 -c:s copy");
    assert_eq!(last_lines(&extract(&bench, "a.mov").await.1), [Some("Hola")]);
}

#[tokio::test]
async fn chapters_and_locations_are_found_in_mp4_and_matroska() {
    let bench = TestBench::start().await;
    let metadata = ";FFMETADATA1\nlocation=+35.6586+139.7454/\n\
        [CHAPTER]\nTIMEBASE=1/10\nSTART=0\nEND=15\ntitle=はじめに\n[CHAPTER]\nTIMEBASE=1/10\nSTART=15\nEND=40\ntitle=実験\n";
    for name in ["a.mp4", "a.mkv"] {
        make_video(&bench, name, &[("a.txt", metadata)], "-map_metadata 1 -map_chapters 1");
        let info = bench.probe(name).await.unwrap();
        let chapters: Vec<_> = info.chapters.iter().map(|chapter| (chapter.start_ms, &*chapter.title)).collect();
        assert_eq!(chapters, [(0, "はじめに"), (1500, "実験")], "{name}");
        assert_eq!((info.text_tracks().count(), kinds(&info)), (0, vec![kind::LOCATION]), "{name}");
    }
}

#[tokio::test]
async fn audio_tracks_without_packets_are_left_out() {
    let bench = TestBench::start().await;
    let inputs = words("-f lavfi -i testsrc2=s=64x36:r=5:d=2 -f lavfi -i sine=d=2");
    let inputs: Vec<String> = inputs.into_iter().map(Into::into).collect();
    for (name, options, expected) in [
        ("a.flv", "-c:a aac", &[][..]),
        ("a.avi", "-c:a pcm_s16le", &[]),
        ("fragments.mp4", "-c:a aac -movflags frag_keyframe+empty_moov", &[]),
        ("two.mkv", "-map 1 -c:a flac", &[2]),
        ("live.mkv", "-map 1 -c:a aac -live 1", &[2]),
    ] {
        let options = format!("-map 0 -map 1 -filter:a:0 atrim=end=0 -c:v libx264 -preset ultrafast {options}");
        make(&bench.path(name), &inputs, &options);
        let info = bench.probe(name).await.unwrap();
        assert_eq!(info.audio.iter().map(|track| track.index).collect::<Vec<_>>(), expected, "{name}");
    }
}

#[tokio::test]
async fn track_with_sound_comes_before_a_silent_one() {
    const SILENCE: &str = "anullsrc=d=6";
    const VOICE: &str = "sine=d=6";
    let bench = TestBench::start().await;
    let description = "-disposition:a:1 visual_impaired";
    for (name, tracks, options, expected) in [
        ("microphone.mp4", &[SILENCE, VOICE][..], "", &[2, 1][..]),
        ("signal.mp4", &["sine=d=0.3,apad=whole_dur=6", VOICE], "", &[2, 1]),
        ("hiss.mkv", &["anoisesrc=d=6:a=0.0003:seed=1", SILENCE, "sine=d=6,volume=-25dB"], "", &[3, 1, 2]),
        ("pauses.mkv", &["sine=d=2.5,apad=whole_dur=6", VOICE], "", &[1, 2]),
        ("silent.mkv", &[SILENCE, SILENCE], "", &[1, 2]),
        ("described.mkv", &[SILENCE, VOICE], description, &[1, 2]),
    ] {
        let sources = ["color=s=64x36:r=5:d=6"].iter().chain(tracks);
        let inputs: Vec<String> = sources.flat_map(|source| ["-f", "lavfi", "-i", source]).map(Into::into).collect();
        let maps: Vec<String> = (0..=tracks.len()).map(|input| format!("-map {input}")).collect();
        let options = format!("{} -c:v libx264 -preset ultrafast -c:a aac -ac 2 {options}", maps.join(" "));
        make(&bench.path(name), &inputs, &options);
        let info = bench.probe(name).await.unwrap();
        assert_eq!(info.audio.iter().map(|track| track.index).collect::<Vec<_>>(), expected, "{name}");
    }
}
