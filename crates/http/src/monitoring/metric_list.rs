//! Describes every metric of the services, for `/metrics` and for `cargo xtask reference`.
//!
//! A test of xtask fails if the code records a metric that is missing here, or the other way round.

/// All metrics, in the order of the reference.
pub const GROUPS: &[Group] = &[PROCESS, PLAYERS, QUEUE, JOBS, HOT_CACHE, RING, ETCD, LEADER, NODE];

/// The metrics of one part of the services.
#[derive(Debug)]
pub struct Group {
    pub title: &'static str,
    /// Explains the labels and terms that the metrics share.
    pub note: &'static str,
    pub metrics: &'static [Metric],
}

/// The description of a metric.
#[derive(Debug)]
pub struct Metric {
    pub name: &'static str,
    pub kind: Kind,
    pub labels: &'static [&'static str],
    pub help: &'static str,
}

/// The type of a metric in Prometheus.
#[derive(Debug, Clone, Copy)]
pub enum Kind {
    Counter,
    Gauge,
    Histogram,
}

/// Gives the help texts to the recorder. It shows them only for metrics that this process records.
pub(super) fn describe() {
    for metric in GROUPS.iter().flat_map(|group| group.metrics) {
        match metric.kind {
            Kind::Counter => metrics::describe_counter!(metric.name, metric.help),
            Kind::Gauge => metrics::describe_gauge!(metric.name, metric.help),
            Kind::Histogram => metrics::describe_histogram!(metric.name, metric.help),
        }
    }
}

const PROCESS: Group = Group {
    title: "Every process",
    note: "`service` is `web-svc` or `storage-svc`. `route` is the pattern of a path, such as `/api/v1/videos/{id}`.",
    metrics: &[
        counter("http_requests_total", &["service", "route", "method", "status"], "Answered requests"),
        histogram(
            "http_request_duration_seconds",
            &["service", "route", "method"],
            "Time until the head of the response",
        ),
        gauge("http_requests_in_flight", &["service"], "Requests that wait for the head of their response"),
        counter("http_response_bytes_total", &["service", "route"], "Bytes sent in the bodies of responses"),
        counter(
            "http_connections_refused_total",
            &[],
            "Connections refused because their client or the service had too many busy ones",
        ),
        gauge("process_resident_memory_bytes", &[], "Memory that the process occupies, without that of ffmpeg"),
        gauge("triton_open_connections", &[], "Open HTTP connections of a web service"),
        histogram("triton_scheduling_delay_seconds", &[], "Time that a task of a web service waits for a processor"),
        counter("triton_viewers_refused_total", &[], "Times that an overloaded web service told a new viewer to wait"),
        gauge(
            "triton_certificate_expiry_timestamp_seconds",
            &[],
            "The Unix time at which the certificate ends, or 0 until there is one. Only web services with HTTPS have it",
        ),
        gauge(
            "triton_certificate_lifetime_seconds",
            &[],
            "The time from the beginning of the certificate to its end, or 0 until there is one",
        ),
        counter(
            "triton_background_panics_total",
            &["work"],
            "Rounds of background work that panicked. This is a bug, and the log has the cause",
        ),
    ],
};

const PLAYERS: Group = Group {
    title: "Players",
    note: "Each web service counts [a sample of the reports](../run/monitoring.md#how-players-report) that it receives, \
           so add them up, and use shares. `kind` is `video` or `live`.",
    metrics: &[
        counter(
            "triton_player_played_seconds_total",
            &["kind", "height"],
            "Time played. `height` is the shorter side of the picture, rounded down to 0, 360, 480, 720, 1080 or 1440",
        ),
        counter(
            "triton_player_waited_seconds_total",
            &["kind"],
            "Time that viewers waited, without the first 2.5 seconds of a start or a jump",
        ),
        counter(
            "triton_player_starts_total",
            &["kind", "outcome"],
            "Starts of players. `outcome` is `played`, `failed` or `abandoned`",
        ),
        histogram("triton_player_start_seconds", &["kind"], "Duration of the starts that played, at most 60 seconds"),
        counter(
            "triton_player_errors_total",
            &["kind", "cause"],
            "Errors that players showed. `cause` is `network` or `browser`",
        ),
    ],
};

const QUEUE: Group = Group {
    title: "The queue",
    note: "A job is [runnable](../run/monitoring.md#scale-the-workers) if it waits only for a free slot. The leader \
           measures about every ten seconds, and the other web services report 0.",
    metrics: &[
        gauge("triton_runnable_work_seconds", &[], "Estimated time that one slot would need for all runnable jobs"),
        gauge(
            "triton_oldest_runnable_job_seconds",
            &["queue"],
            "Age of the oldest runnable job. `queue` is `uploads`, or `background` for imports, captions, slides and AV1",
        ),
    ],
};

const JOBS: Group = Group {
    title: "Jobs and background work",
    note: "`kind` is `chunk`, `audio`, `poster`, `finalize`, `early` or `slides`, for watched videos `deferred` or \
           `finalize-deferred`, for AV1 `extra` or `finalize-extra`, and for automatic \
           captions `speech`.",
    metrics: &[
        counter(
            "triton_jobs_total",
            &["kind", "outcome"],
            "Attempts at jobs in this process. `outcome` is `done`, `failed` or `cancelled`",
        ),
        histogram("triton_job_duration_seconds", &["kind"], "Duration of the attempts at jobs"),
        gauge(
            "triton_captions_unindexed",
            &[],
            "Captions and other texts that the search of this web service does not find yet",
        ),
        counter(
            "triton_cluster_duties_lost_total",
            &[],
            "Panics of the tasks that watch and control the storage nodes",
        ),
        counter(
            "triton_leader_duties_lost_total",
            &[],
            "Panics of the leader's tasks that clean up and record the health",
        ),
        counter(
            "triton_deliveries_total",
            &["kind", "outcome"],
            "Attempts to deliver a mail, a webhook's event or a grade",
        ),
        counter("triton_statistics_commits_total", &[], "Attempts of this web service to commit a batch of statistics"),
        gauge("triton_live_broadcasts", &[], "Broadcasts that this process receives and encodes"),
        gauge("triton_live_viewers", &[], "Players that follow a broadcast through this process"),
    ],
};

const HOT_CACHE: Group = Group {
    title: "The hot cache",
    note: "Each web service keeps the segments that several viewers request in memory.",
    metrics: &[
        gauge("triton_hot_bytes", &[], "Bytes in the cache"),
        counter("triton_hot_hits_total", &[], "Blobs served from the cache"),
        counter("triton_hot_misses_total", &[], "Requests for blobs that were not in the cache"),
        counter("triton_hot_evictions_total", &[], "Blobs that the cache evicted or refused because it was full"),
        counter(
            "triton_hot_crowded_total",
            &[],
            "Blobs that bypassed the cache because none of its memory became free",
        ),
        counter(
            "triton_hot_slow_total",
            &[],
            "Loads that were stopped because they were too slow. Viewers then read from the nodes directly",
        ),
    ],
};

const RING: Group = Group {
    title: "Requests to the storage",
    note: "`outcome` is `ok`, `not_found`, `deleted`, `exists`, `range`, `too_large`, `corrupt`, `unavailable`, \
           `full` or `stale_layout`.",
    metrics: &[
        counter("triton_ring_reads_total", &["outcome"], "Reads of blobs"),
        counter("triton_ring_writes_total", &["outcome"], "Writes of blobs"),
        counter("triton_ring_deletes_total", &["outcome"], "Deletes of blobs"),
        counter(
            "triton_ring_bytes_total",
            &["direction"],
            "Bytes `read` or `written`. A write counts once, not per replica",
        ),
        histogram(
            "triton_ring_read_head_seconds",
            &[],
            "Time until a replica begins to answer a read, or the read fails",
        ),
        histogram("triton_ring_write_seconds", &[], "Time until a write is acknowledged or fails"),
        counter("triton_ring_hedges_total", &[], "Additional requests because a replica was slow"),
        counter(
            "triton_ring_failovers_total",
            &[],
            "Requests to another node because a replica did not deliver the blob",
        ),
        counter("triton_ring_resumes_total", &[], "Reads that continued with a new request in the middle of a blob"),
        counter("triton_ring_corrupt_reads_total", &[], "Reads whose content did not match its checksum"),
        counter(
            "triton_ring_circuit_openings_total",
            &["node"],
            "Times that a node failed so often that requests began to avoid it",
        ),
        gauge(
            "triton_ring_degraded_partitions",
            &[],
            "Partitions in which this process knows of a missing copy or tombstone",
        ),
        counter(
            "triton_ring_degraded_keep_timeouts_total",
            &[],
            "Times that saving `degraded.json` took more than a second. Check the disk of this process",
        ),
        gauge(
            "triton_cluster_nodes",
            &["health"],
            "Nodes that are `up`, `suspect` or `down`, as this process sees them",
        ),
        gauge(
            "triton_s3_usable",
            &[],
            "1 while the storage in S3 answers, accepts writes and belongs to this installation",
        ),
        gauge(
            "triton_cluster_partitions_degraded",
            &[],
            "Partitions with fewer replicas on answering nodes than they should have",
        ),
    ],
};

const ETCD: Group = Group {
    title: "etcd",
    note: "These metrics exist only with `--metadata etcd://...`.",
    metrics: &[
        histogram(
            "triton_journal_commit_seconds",
            &[],
            "Time from the start of a commit to its arrival in the local store",
        ),
        gauge("triton_journal_lag_revisions", &[], "Revisions of etcd that have not arrived in the local store"),
        gauge("triton_journal_lag_seconds", &[], "Time for which the local store has been behind"),
        counter("triton_journal_reloads_total", &[], "Times that this process began to load all records from etcd"),
        gauge("triton_etcd_database_bytes", &[], "Size of the database of etcd's fullest member"),
        gauge("triton_etcd_used_bytes", &[], "Part of etcd's database that a defragmentation would keep"),
        gauge("triton_etcd_quota_bytes", &[], "Size at which etcd's fullest member refuses changes"),
        gauge("triton_etcd_members", &[], "Members of etcd that vote"),
        gauge("triton_etcd_members_answering", &[], "Members of etcd that take part now"),
        counter("triton_etcd_compactions_total", &[], "Times that this process compacted etcd's history"),
        gauge("triton_etcd_full", &[], "1 while etcd refuses changes because it has reached its quota"),
    ],
};

const LEADER: Group = Group {
    title: "The leader",
    note: "A former leader keeps its last values, so read the gauges of the process whose `triton_leads` is 1. It \
           updates the findings, the space and the time of the backup every minute.",
    metrics: &[
        gauge("triton_leads", &[], "1 while this process is the leader, otherwise 0"),
        gauge(
            "triton_cluster_survival",
            &["verdict"],
            "1 for the failure that the storage nodes would survive, else 0",
        ),
        gauge("triton_findings", &["severity"], "Findings that are `advice`, `warning` or `critical`"),
        gauge("triton_space_free_bytes", &[], "Content that fits until the first disk refuses uploads, counted once"),
        gauge("triton_space_days_left", &[], "Days until the space ends, or -1 without a forecast"),
        gauge(
            "triton_last_backup_timestamp_seconds",
            &[],
            "The Unix time whose state the last complete backup contains, or 0 if there is none",
        ),
        gauge("triton_jobs", &["state"], "Jobs of the installation that are `waiting`, `running`, `done` or `failed`"),
        counter("triton_leases_lost_total", &[], "Jobs that were freed because their worker was missing"),
        counter("triton_rebalance_bytes_total", &[], "Bytes that rebalances copied"),
        counter("triton_rebalance_partitions_total", &[], "Partitions whose new replicas became complete"),
        counter("triton_reclaimed_bytes_total", &[], "Bytes deleted from nodes that are no longer replicas"),
        gauge(
            "triton_cluster_partitions_unequal",
            &[],
            "Partitions whose nodes differed in the last digest comparison. Writes in progress count, too",
        ),
        counter(
            "triton_repair_partitions_total",
            &[],
            "Partitions that were repaired, or emptied on nodes that are not replicas",
        ),
        counter("triton_repair_bytes_total", &[], "Bytes that repairs copied"),
        counter(
            "triton_cluster_replacements_total",
            &["what"],
            "Automatic changes: `replace` for a node that stayed down, `take_back` for one that returned, `rejoin` for an empty one",
        ),
        counter("triton_orphan_runs_total", &["outcome"], "Searches for orphans that were `complete` or `skipped`"),
        gauge("triton_orphans_sighted", &[], "Orphans that the last complete search found"),
        gauge("triton_lost_originals", &[], "Videos whose original is stored, but which the metadata does not know"),
        counter("triton_orphans_collected_total", &[], "Orphans that were moved aside"),
        counter(
            "triton_orphans_restored_total",
            &[],
            "Orphans that were restored because a record refers to them again",
        ),
    ],
};

const NODE: Group = Group {
    title: "Storage nodes",
    note: "`node` is the id of the node. Gauges with this label are updated every ten seconds. A piece is a small \
           blob, or a part of a large one.",
    metrics: &[
        gauge("triton_disk_capacity_bytes", &["node"], "Size of the file system with the data directory"),
        gauge("triton_disk_free_bytes", &["node"], "Free space on the file system with the data directory"),
        gauge("triton_disk_read_only", &[], "1 if the node refuses writes after a disk fault, until it restarts"),
        counter("triton_fsync_failures_total", &[], "Syncs that failed"),
        counter("triton_files_opened_total", &["folder"], "Files that the node opened or created, by their top folder"),
        counter("triton_directories_listed_total", &[], "Directories that the node listed"),
        counter("triton_disk_syncs_total", &[], "Syncs of a file, a directory or the whole file system"),
        counter(
            "triton_dir_syncs_shared_total",
            &[],
            "Directory syncs that a writer saved by sharing that of another one",
        ),
        gauge("triton_store_blobs", &["node"], "Blobs on the node"),
        gauge("triton_store_used_bytes", &["node"], "Bytes of the blobs on the node"),
        gauge(
            "triton_store_counting",
            &["node"],
            "1 while the node counts its blobs after a start. It reports too few blobs and bytes until then",
        ),
        gauge("triton_store_orphans", &["node"], "Orphans that are moved aside and wait for their deletion"),
        gauge(
            "triton_store_quarantined",
            &["node"],
            "Damaged copies in quarantine, including those from before the start",
        ),
        counter("triton_blobs_quarantined_total", &[], "Damaged copies that this process moved to quarantine"),
        gauge("triton_scrub_position", &["node"], "The partition that the scrub reads, from 0 to 1023"),
        counter("triton_scrub_passes_total", &[], "Complete passes over all blobs"),
        counter("triton_scrub_blobs_total", &[], "Blobs that were verified"),
        counter("triton_scrub_bytes_total", &[], "Bytes that were verified"),
        counter("triton_scrub_corrupt_total", &[], "Damaged copies that the scrub found"),
        counter("triton_scrub_unreadable_total", &[], "Copies that the scrub could not read"),
        gauge("triton_cache_bytes", &["node"], "Bytes in the cache"),
        gauge("triton_cache_pieces", &["node"], "Pieces in the cache"),
        counter("triton_cache_hits_total", &["node"], "Reads of a piece that was in the cache"),
        counter("triton_cache_misses_total", &["node"], "Reads of a piece that was not in the cache"),
        counter("triton_cache_loads_total", &["node"], "Pieces that were loaded from the disk for the cache"),
        counter(
            "triton_pull_entries_total",
            &[],
            "Entries of other nodes' inventories that this node compared with its own content",
        ),
        counter("triton_pulled_blobs_total", &[], "Blobs that this node copied from others"),
        counter("triton_pulled_bytes_total", &[], "Bytes that this node copied from others"),
        counter(
            "triton_reconciled_deletes_total",
            &[],
            "Deletes that the node had missed, and learned from others after an absence",
        ),
    ],
};

const fn counter(name: &'static str, labels: &'static [&'static str], help: &'static str) -> Metric {
    Metric { name, kind: Kind::Counter, labels, help }
}

const fn gauge(name: &'static str, labels: &'static [&'static str], help: &'static str) -> Metric {
    Metric { name, kind: Kind::Gauge, labels, help }
}

const fn histogram(name: &'static str, labels: &'static [&'static str], help: &'static str) -> Metric {
    Metric { name, kind: Kind::Histogram, labels, help }
}
