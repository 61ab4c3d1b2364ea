//! Runs the leader's tasks: starts them when a term begins, and stops them when it ends.

use std::{sync::Arc, time::Duration};

use tokio::{sync::watch, time::sleep};
use tokio_util::sync::CancellationToken;
use triton_accounts::ExpiredRecords;
use triton_cluster::Cluster;
use triton_http::background::run_counted;
use triton_metadata::journal::Term;

use super::state;
use crate::{
    base::watermark::Standing,
    ingest::{
        Ingest,
        jobs::reaper::Reaper,
        live::{Finisher, Silences},
    },
    library::{Library, videos::lifecycle::backlog::Backlog},
    messages::{Messages, notices::mailer::NoticeMailer, outbox::Courier},
    operation::{
        Operations,
        machines::{HealthRecorder, QueueGauges},
        upkeep::{
            deletion_days::DeletionDays, file_check::FileCheck, janitor::Janitor, packing::Packer,
            recording_times::RecordingTimes,
        },
    },
    teaching::{Teaching, comments::sweep::CommentSweep, lti::members::MemberRounds, statistics::Sweeper},
};

const GATE_PAUSE: Duration = Duration::from_millis(250);

/// Leads whenever this process is elected, until `app.shutdown`.
pub(crate) async fn run(app: Operations, cluster: Cluster) {
    metrics::gauge!("triton_leads").set(0);
    QueueGauges::clear();
    let mut term = app.membership.term();
    loop {
        let Some(current) = term.borrow_and_update().clone() else {
            // Cancel safe: a token and a watch.
            tokio::select! {
                () = app.shutdown.cancelled() => return,
                changed = term.changed() => match changed {
                    Ok(()) => continue,
                    Err(_) => return,
                },
            }
        };
        metrics::gauge!("triton_leads").set(1);
        Box::pin(serve_term(&app, &cluster, &mut term, current)).await;
        metrics::gauge!("triton_leads").set(0);
        if app.shutdown.is_cancelled() {
            return;
        }
    }
}

/// Runs the leader's tasks until the term ends. The journal refuses later changes of tasks that are still running.
async fn serve_term(app: &Operations, cluster: &Cluster, term: &mut watch::Receiver<Option<Term>>, current: Term) {
    let ended = app.shutdown.child_token();
    let app = state::in_term(app, current.clone(), ended.clone());
    let cluster = cluster.in_term(Arc::clone(&app.journal));
    let watch_term = async {
        // Cancel safe: a token and a watch.
        tokio::select! {
            () = ended.cancelled() => {}
            Ok(()) = end_of_term(term, &current) => tracing::warn!("this process is no longer the leader"),
        }
        ended.cancel();
    };
    tokio::join!(
        watch_term,
        cluster.lead(app.ring.clone(), ended.clone()),
        Box::pin(keep_records(&app, &cluster, &ended))
    );
}

/// Runs the tasks that act on the records. Older records would let them delete what is still needed, so they wait for the gate.
async fn keep_records(app: &Operations, cluster: &Cluster, ended: &CancellationToken) {
    while !matches!(app.gate.standing(&app.store).await, Ok(Standing::Open | Standing::Closed(_))) {
        if ended.run_until_cancelled(sleep(GATE_PAUSE)).await.is_none() {
            return;
        }
    }
    let panics = metrics::counter!("triton_leader_duties_lost_total");
    tokio::join!(
        run_counted(Janitor::new(app.clone()), ended.clone(), panics.clone()),
        Courier::run(Messages::clone(app), panics.clone()),
        run_counted(NoticeMailer::new(Messages::clone(app)), ended.clone(), panics.clone()),
        run_counted(MemberRounds(Teaching::clone(app)), ended.clone(), panics.clone()),
        run_counted(FileCheck::new(Library::clone(app), cluster.clone()), ended.clone(), panics.clone()),
        run_counted(Packer::new(app.clone()), ended.clone(), panics.clone()),
        run_counted(RecordingTimes::new(app.clone()), ended.clone(), panics.clone()),
        run_counted(Sweeper::new(Teaching::clone(app)), ended.clone(), panics.clone()),
        run_counted(CommentSweep::new(Teaching::clone(app)), ended.clone(), panics.clone()),
        run_counted(DeletionDays::new(app.clone()), ended.clone(), panics.clone()),
        run_counted(Backlog::new(Library::clone(app)), ended.clone(), panics.clone()),
        run_counted(Silences::new(Ingest::clone(app)), ended.clone(), panics.clone()),
        run_counted(Finisher::new(Ingest::clone(app)), ended.clone(), panics.clone()),
        run_counted(Reaper::new(Ingest::clone(app)), ended.clone(), panics.clone()),
        run_counted(QueueGauges::new(app.clone()), ended.clone(), panics.clone()),
        run_counted(HealthRecorder::new(app.clone(), cluster.clone()), ended.clone(), panics.clone()),
        run_counted(ExpiredRecords::new(app.store.clone(), Arc::clone(&app.journal)), ended.clone(), panics.clone()),
    );
}

/// Waits for the end of a term.
async fn end_of_term(term: &mut watch::Receiver<Option<Term>>, current: &Term) -> Result<(), watch::error::RecvError> {
    term.wait_for(|term| term.as_ref() != Some(current)).await.map(drop)
}
