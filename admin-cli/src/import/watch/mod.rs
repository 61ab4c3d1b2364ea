//! `tritonctl import --watch`: imports the files of folders as they arrive.
//!
//! NFS and SMB send no events, so this lists the folders again and again. It opens files only after a change.

pub mod settling;

use std::{
    collections::{HashMap, HashSet},
    path::PathBuf,
    time::{Duration, Instant},
};

use jiff::Timestamp;
use triton_api::BlobHash;

use self::settling::{FileState, Settling, belongs_to};
use super::{
    files::{self, SourceFile},
    formats::{self, Defaults},
    plan::Remarks,
    report::Report,
    transfer::watched_videos::{self, states_of},
};
use crate::{connection::Session, failure::Failure, output::warn};

/// The pause between two scans of a small folder.
const SCAN_PAUSE: Duration = Duration::from_secs(5);
/// A large folder is scanned less often, so that watching takes well below 1 % of a core.
const SCAN_PAUSE_PER_FILE: Duration = Duration::from_millis(2);
/// The pause after the server could not be used.
const OUTAGE_PAUSE: Duration = Duration::from_secs(15);
/// A file that was modified within this time may still have its writer.
const RECENT_SECONDS: i64 = 24 * 3600;
/// The first pause after the refusal of a file is the settle time. Each further one is twice as long, up to this limit.
const REFUSAL_PAUSE_MAX: Duration = Duration::from_secs(24 * 3600);

struct Watch<'a> {
    session: &'a Session,
    defaults: &'a Defaults,
    settle_time: Duration,
    settling: Settling,
    /// The refused videos, by the state of their files. A quota or a full disk may not last.
    refusals: HashMap<BlobHash, Refusal>,
    /// Each scan finds the same photos and hidden files again, but people are told only once.
    told: HashSet<[String; 2]>,
    /// The time of the next import, even if no file changes.
    retry_at: Option<Instant>,
}

#[derive(Debug, Clone, Copy)]
struct Refusal {
    retry_at: Instant,
    pause: Duration,
}

/// Runs until the process is stopped. Only wrong arguments end it.
pub(super) async fn run(
    session: &Session,
    folders: &[PathBuf],
    settle_time: Duration,
    defaults: &Defaults,
) -> Result<(), Failure> {
    if let Some(other) = folders.iter().find(|path| !path.is_dir()) {
        return Err(Failure::Usage(format!("--watch needs folders, but {} is none.", other.display())));
    }
    let settling = Settling::new(settle_time);
    let mut watch = Watch {
        session,
        defaults,
        settle_time,
        settling,
        refusals: HashMap::new(),
        told: HashSet::new(),
        retry_at: None,
    };
    let seconds = settle_time.as_secs();
    session.output.note(&format!("Watching. A file is imported when it has not changed for {seconds} seconds."));
    let mut last_failure = None;
    let mut pause = Duration::ZERO;
    loop {
        let counted_pause = if last_failure.is_some() { Duration::ZERO } else { pause };
        pause = match watch.scan(folders, counted_pause).await {
            Ok(count) => {
                last_failure = None;
                SCAN_PAUSE.min(settle_time).max(SCAN_PAUSE_PER_FILE * u32::try_from(count).unwrap_or(u32::MAX))
            }
            Err(Failure::OutputClosed) => return Err(Failure::OutputClosed),
            Err(
                Failure::Failed(text) | Failure::Usage(text) | Failure::NotFound(text) | Failure::Unreachable(text),
            ) => {
                if last_failure.as_ref() != Some(&text) {
                    warn(&format!("{text} The import keeps trying."));
                }
                last_failure = Some(text);
                watch.retry_at = Some(Instant::now());
                OUTAGE_PAUSE
            }
        };
        tokio::time::sleep(pause).await;
    }
}

impl Watch<'_> {
    /// Lists the folders, and imports what is due. Returns the number of files.
    async fn scan(&mut self, folders: &[PathBuf], pause: Duration) -> Result<usize, Failure> {
        let mut report = Report { encode: self.defaults.encode, ..Report::default() };
        let found = files::find(folders, &mut report.remarks)?;
        let count = found.len();
        let recent = Timestamp::now().as_second() - RECENT_SECONDS;
        let open = |file: &SourceFile| if file.times.modified[0] > recent { file.present_state().ok() } else { None };
        let has_news = self.settling.record(&found, pause, open);
        let is_due = has_news || self.retry_at.is_some_and(|retry_at| retry_at <= Instant::now());
        let blocking = || found.iter().find(|file| self.settling.state_of(file) == FileState::Blocking);
        let result = if let Some(blocking) = is_due.then(blocking).flatten() {
            report.remarks.note(blocking, "All videos wait until it is complete, because it may describe them.");
            Ok(())
        } else if is_due {
            self.import(found, &mut report).await
        } else {
            Ok(())
        };
        report.remarks.0.retain(|remark| self.told.insert([remark.source.clone(), remark.reason.clone()]));
        if !report.videos.is_empty() || !report.remarks.0.is_empty() {
            self.session.output.show(&report, Report::render)?;
        }
        result.map(|()| count)
    }

    async fn import(&mut self, found: Vec<SourceFile>, report: &mut Report) -> Result<(), Failure> {
        // These files stay in the plan. A meeting's growing video shows that its audio file is not needed.
        let is_changing = |file: &&SourceFile| self.settling.state_of(file) != FileState::Settled;
        let changing: Vec<SourceFile> = found.iter().filter(is_changing).cloned().collect();
        let files = files::unpacked(found, &mut report.remarks)?;
        let mut remarks = Remarks::default();
        let plan = formats::plan(files, self.defaults, &mut remarks);
        remarks.0.retain(|remark| changing.iter().all(|file| file.to_string() != remark.source));
        report.remarks.0.extend(remarks.0);

        let now = Instant::now();
        let states = states_of(&plan);
        let is_ready = |index: &usize| {
            let video = &plan.videos[*index];
            let mut own_files = std::iter::once(&video.file).chain(video.captions.iter().map(|caption| &caption.file));
            let is_waiting = own_files.any(|own| changing.iter().any(|other| belongs_to(other, own)));
            !is_waiting && self.refusals.get(&states[*index]).is_none_or(|refusal| refusal.retry_at <= now)
        };
        let ready = (0..plan.videos.len()).filter(is_ready).collect();
        for index in watched_videos::run(self.session, &plan, &states, ready, report).await? {
            let earlier = self.refusals.get(&states[index]);
            let pause = earlier.map_or(self.settle_time, |earlier| REFUSAL_PAUSE_MAX.min(2 * earlier.pause));
            self.refusals.insert(states[index], Refusal { retry_at: Instant::now() + pause, pause });
        }
        self.refusals.retain(|_, refusal| refusal.retry_at > now);
        self.retry_at = self.refusals.values().map(|refusal| refusal.retry_at).min();
        Ok(())
    }
}
