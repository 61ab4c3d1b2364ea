//! Loads all records: at the first start, and if etcd has compacted changes that are missing here.
//!
//! A load may take longer than etcd keeps its history, so it cannot read all pages at one revision. Instead, a watch
//! keeps the loaded records up to date, and each page is read at the revision that this watch has reached. At any time,
//! the loaded records are therefore a part of one consistent state.
//!
//! The records are loaded next to the old ones, and one transaction switches to them.

use std::time::{Duration, Instant};

use etcd_client::{Event, EventType, GetOptions, GetResponse, KeyValue, WatchStream};
use futures_util::FutureExt as _;
use serde::de::IgnoredAny;
use tokio::{
    sync::mpsc,
    time::{sleep, timeout},
};
use triton_records::RecordKey;

use super::{
    EtcdError, EtcdJournal,
    error::During as _,
    etcd_transaction::{revision, to_etcd_revision},
    follow::{ignore_foreign, revision_of, take_complete},
    key_cursor::KeyCursor,
    keys,
};
use crate::{
    journal::Revision,
    store::{IncomingBatch, PROGRESS_INTERVAL},
};

/// The number of records per page, and the largest answer: a page of the largest records fits. etcd cannot limit an
/// answer by its size, and holds all of it in memory.
const PAGE: i64 = 50;
const PAGE_BYTES_MAX: usize = 64 * 1024 * 1024;
/// The longest wait for a page or a missing change. Pings detect a stopped member sooner.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(20);
/// The number of messages of the watch after which the next page is read, even if more are waiting.
const MESSAGES_PER_PAGE_MAX: usize = 256;
/// The pause after a failure, and the number of failures in a row that end a load.
const PAUSE: Duration = Duration::from_millis(500);
const FAILURES_MAX: u32 = 20;

impl EtcdJournal {
    /// Replaces the local records with those of etcd at one revision. Readers see the old records until all new ones
    /// have arrived.
    ///
    /// # Errors
    /// [`EtcdError::RecordsLost`] if etcd was emptied. The local records stay, because they may be the last copy.
    pub(super) async fn reload(&self) -> Result<(), EtcdError> {
        metrics::counter!("triton_journal_reloads_total").increment(1);
        // Every installation has this record, and nothing deletes it.
        let had_layout = self.store.get::<IgnoredAny>(&RecordKey::layout()).await?.is_some();
        let incoming = self.store.begin_reload().await?;
        let mut download = Download::begin(self).await?;
        let (sender, mut batches) = mpsc::channel(1);
        let storing = async {
            while let Some(batch) = batches.recv().await {
                incoming.add(batch).await?;
            }
            Ok(())
        };
        tokio::try_join!(download.run(sender), storing)?;
        if had_layout && !download.has_layout {
            self.sync_status.record_loss();
            return Err(EtcdError::RecordsLost);
        }
        incoming.finish(download.at, download.cluster).await?;
        self.sync_status.restart_at(download.at);
        tracing::info!(records = download.records, revision = download.at.get(), "the records were loaded from etcd");
        Ok(())
    }
}

/// The part of a load that reads from etcd.
struct Download<'a> {
    journal: &'a EtcdJournal,
    cluster: u64,
    cursor: KeyCursor,
    /// The revision whose state the received records have.
    at: Revision,
    /// No page can be read before the watch has reached this revision.
    readable_from: Revision,
    /// The watch, and the events of a revision that has not arrived completely.
    watch: Option<(WatchStream, Vec<Event>)>,
    batch: IncomingBatch,
    records: usize,
    has_layout: bool,
}

impl<'a> Download<'a> {
    async fn begin(journal: &'a EtcdJournal) -> Result<Self, EtcdError> {
        let operation = "beginning to load records";
        let answer = journal.members.ask_any(operation, |mut client| async move { client.get(keys::ROOT, None).await });
        let answer = answer.await?;
        let header = answer.header().ok_or(EtcdError::Malformed { operation })?;
        Ok(Self {
            journal,
            cluster: header.cluster_id(),
            cursor: KeyCursor::new(keys::RECORDS),
            at: revision(header.revision()),
            readable_from: Revision::ZERO,
            watch: None,
            batch: IncomingBatch::default(),
            records: 0,
            has_layout: false,
        })
    }

    /// Reads all records. The receiver stores one batch while the next one is read.
    async fn run(&mut self, batches: mpsc::Sender<IncomingBatch>) -> Result<(), EtcdError> {
        let (mut failures, mut logged_at) = (0, Instant::now());
        while !self.cursor.is_done() {
            match self.step().await {
                Ok(()) => {
                    failures = 0;
                    self.journal.sync_status.record_load_progress();
                }
                Err(error) if failures < FAILURES_MAX && may_pass(&error) => {
                    failures += 1;
                    sleep(PAUSE).await;
                }
                Err(error) => return Err(error),
            }
            if self.batch.is_full() || self.cursor.is_done() {
                // The receiver only ends with an error, which ends the whole load.
                batches.send(std::mem::take(&mut self.batch)).await.ok();
            }
            if logged_at.elapsed() >= PROGRESS_INTERVAL {
                tracing::info!(records = self.records, "loading the records from etcd");
                logged_at = Instant::now();
            }
        }
        Ok(())
    }

    async fn step(&mut self) -> Result<(), EtcdError> {
        self.receive_changes().await?;
        if self.at < self.readable_from {
            return Ok(());
        }
        match self.page().await {
            Ok(page) => self.receive_page(&page),
            Err(error) if error.is_compacted() => {
                self.readable_from = self.write_marker().await?;
                Ok(())
            }
            Err(error) => Err(error),
        }
    }

    /// Takes the changes that have arrived, and waits for those that the next page needs. An error closes the watch.
    async fn receive_changes(&mut self) -> Result<(), EtcdError> {
        let (mut stream, mut events) = match self.watch.take() {
            Some(watch) => watch,
            None => (self.journal.open_watch(self.journal.members.preferred(), self.at).await?, Vec::new()),
        };
        let operation = "following changes during a load";
        for _ in 0..MESSAGES_PER_PAGE_MAX {
            // Cancel safe: a dropped wait has taken nothing from the stream.
            let message = if self.at < self.readable_from {
                let waited = ANSWER_TIMEOUT;
                timeout(waited, stream.message()).await.map_err(|_| EtcdError::Timeout { operation, waited })?
            } else if let Some(message) = stream.message().now_or_never() {
                message
            } else {
                break;
            };
            for event in take_complete(message.during(operation)?, &mut events)? {
                self.at = self.at.max(revision_of(&event));
                event.kv().inspect(|kv| self.receive(kv, event.event_type()));
            }
            if self.batch.is_full() {
                break;
            }
        }
        self.watch = Some((stream, events));
        Ok(())
    }

    async fn page(&self) -> Result<GetResponse, EtcdError> {
        let (from, end) = self.cursor.range();
        let options = GetOptions::new().with_range(end).with_limit(PAGE).with_revision(to_etcd_revision(self.at));
        let answer = self.journal.members.ask("loading records", ANSWER_TIMEOUT, |client| {
            let mut client = client.kv_client().max_decoding_message_size(PAGE_BYTES_MAX);
            async move { client.get(from, Some(options)).await }
        });
        answer.await
    }

    fn receive_page(&mut self, page: &GetResponse) -> Result<(), EtcdError> {
        if page.header().is_none_or(|header| header.cluster_id() != self.cluster) {
            return Err(EtcdError::Reload { reason: "another etcd has answered during the load".to_owned() });
        }
        page.kvs().iter().for_each(|kv| self.receive(kv, EventType::Put));
        self.records += page.kvs().len();
        match page.kvs().last() {
            Some(last) if page.more() => self.cursor.pass_page(last.key(), page.count()),
            _ => self.cursor.pass_range(),
        }
        Ok(())
    }

    fn receive(&mut self, kv: &KeyValue, event: EventType) {
        let Some(key) = kv.key().strip_prefix(keys::RECORDS.as_bytes()) else { return };
        let (Ok(key), Ok(json)) = (str::from_utf8(key), kv.value_str()) else {
            return ignore_foreign(kv).unwrap_or(());
        };
        let key = RecordKey::from_stored(key.to_owned());
        match event {
            EventType::Put => {
                self.has_layout = self.has_layout || key == RecordKey::layout();
                self.batch.put(key, revision(kv.mod_revision()), json.to_owned());
            }
            EventType::Delete => self.batch.delete(key),
        }
    }

    /// Causes an event after a compaction, and returns its revision. If only other programs have written to etcd, the
    /// watch would stay at a compacted revision. Its reports of progress cannot be trusted before etcd 3.4.25.
    async fn write_marker(&self) -> Result<Revision, EtcdError> {
        let (operation, key) = ("continuing a load after a compaction", &keys::marker(self.journal.process));
        let answer =
            self.journal.members.ask_any(operation, |mut client| async move { client.put(&**key, "", None).await });
        answer.await?.header().map(|header| revision(header.revision())).ok_or(EtcdError::Malformed { operation })
    }
}

fn may_pass(error: &EtcdError) -> bool {
    error.is_transient() || matches!(error, EtcdError::WatchEnded { .. })
}
