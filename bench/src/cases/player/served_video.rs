//! One ready video, which our page, hls.js and dash.js watch.

use std::{path::PathBuf, thread};

use anyhow::{Context as _, anyhow};
use triton_testkit::{WebService, clips};

use crate::{
    cases::transcode::DEADLINE,
    harness::Bench,
    viewer::{Player, Seen, Viewer, Viewing},
};

/// The grain gives the renditions the bit rates of camera footage: about 0.4, 0.7, 1.2 and 2.1 Mb/s.
const CLIP: &str = "-filter_complex testsrc2=s=512x288:r=30,noise=alls=5,scale=1280:720;anoisesrc=r=48000:a=0.1 \
                    -t 180 -c:v libx264 -preset ultrafast -crf 18 -pix_fmt yuv420p -c:a aac -ac 2";

/// The figures of all players for the same viewing.
pub(super) struct Round {
    pub(super) ours: Seen,
    /// hls.js and dash.js.
    pub(super) peers: [Seen; 2],
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Page {
    Watch,
    Embed,
}

pub(super) struct ServedVideo {
    web: WebService,
    page_path: String,
    embed_path: String,
    hls_path: String,
    dash_path: String,
}

impl ServedVideo {
    pub(super) fn upload(bench: &Bench) -> anyhow::Result<Self> {
        let clip = clip(bench);
        bench.runtime.block_on(async {
            let web = WebService::start_with_default_preset(&["--ladder", "full"]).await;
            let id = web.upload(&clip).await.id;
            let playback = web.ready(id, DEADLINE).await.playback.context("the ready video does not play")?;
            Ok(Self {
                web,
                page_path: format!("/v/{id}"),
                embed_path: format!("/embed/{id}?autoplay=1"),
                hls_path: playback.hls,
                dash_path: playback.dash,
            })
        })
    }

    /// Saves time if the line is the limit. Each player has a line of its own.
    pub(super) fn side_by_side(&self, viewing: Viewing) -> anyhow::Result<Round> {
        let ours = Viewer::launch(Player::Ours, viewing)?;
        let hls = Viewer::launch(Player::HlsJs, viewing)?;
        let dash = Viewer::launch(Player::DashJs, viewing)?;
        let [ours, hls, dash] = thread::scope(|scope| {
            let threads =
                [(Player::Ours, ours), (Player::HlsJs, hls), (Player::DashJs, dash)].map(|(player, viewer)| {
                    let address = self.address(player);
                    scope.spawn(move || viewer.watch(&address))
                });
            threads.map(|thread| thread.join().unwrap_or_else(|_| Err(anyhow!("a viewer's thread panicked"))))
        });
        Ok(printed(viewing, Round { ours: ours?, peers: [hls?, dash?] }))
    }

    /// For short times, which depend on the processor.
    pub(super) fn in_turn(&self, viewing: Viewing) -> anyhow::Result<Round> {
        let watch = |player: Player| Viewer::launch(player, viewing)?.watch(&self.address(player));
        let ours = watch(Player::Ours)?;
        let peers = [watch(Player::HlsJs)?, watch(Player::DashJs)?];
        Ok(printed(viewing, Round { ours, peers }))
    }

    /// The time from the navigation to the picture, relative to that of hls.js.
    pub(super) fn start_beside_hls_js(&self, page: Page, viewing: Viewing) -> anyhow::Result<f64> {
        let address = match page {
            Page::Watch => self.address(Player::Ours),
            Page::Embed => format!("{}{}", self.web.origin, self.embed_path),
        };
        let ours = Viewer::launch(Player::Ours, viewing)?.watch(&address)?;
        let hls = Viewer::launch(Player::HlsJs, viewing)?.watch(&self.address(Player::HlsJs))?;
        println!("{page:?}, {viewing:?}: {:.2} s, and hls.js {:.2} s", ours.start_s, hls.start_s);
        Ok(ours.start_s / hls.start_s)
    }

    fn address(&self, player: Player) -> String {
        let path = match player {
            Player::Ours => &self.page_path,
            Player::HlsJs => &self.hls_path,
            Player::DashJs => &self.dash_path,
        };
        format!("{}{path}", self.web.origin)
    }
}

fn clip(bench: &Bench) -> PathBuf {
    let clip = bench.scratch().join("grainy.mp4");
    clips::generate(&clip, &CLIP.split_whitespace().collect::<Vec<_>>());
    clip
}

fn printed(viewing: Viewing, round: Round) -> Round {
    let [hls, dash] = &round.peers;
    println!("{viewing:?}\n  ours:    {}\n  hls.js:  {hls}\n  dash.js: {dash}", round.ours);
    round
}
