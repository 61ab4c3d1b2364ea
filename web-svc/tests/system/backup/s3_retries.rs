//! Backups to an S3 server that cannot be reached, at the start or later.

use triton_testkit::{Fault, Proxy, WebService, eventually};

use crate::{
    MIB, NO_ENCODING, READY_DEADLINE,
    support::backups::{Backups, finish, proxy},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_outlasts_an_outage_and_only_the_first_contact_fails_quickly() {
    let Some(mut backups) = Backups::in_s3().await else { return };
    backups.shorten_locks();
    let (_, endpoint) = backups.variables.iter_mut().find(|(name, _)| *name == "AWS_ENDPOINT_URL").unwrap();
    let mut s3 = Proxy::start(endpoint.strip_prefix("http://").unwrap().parse().unwrap()).await;
    *endpoint = format!("http://{}", s3.addr);
    let web = WebService::start(NO_ENCODING).await;
    backups.upload(&web, "a.mp4", 3 * MIB).await;

    let (source, origin) = proxy(&web).await;
    source.fault(Fault::Throttle(u64::from(MIB / 2)));
    let creating = backups.start(&origin, "create");
    eventually(READY_DEADLINE, || async { source.answer_bytes() >= u64::from(MIB / 2) }).await;
    s3.kill().await;
    source.fault(Fault::None);

    let dead_proxy = format!("http://name:hidden@{}", s3.addr);
    backups.variables.extend([("HTTP_PROXY", dead_proxy), ("NO_PROXY", String::new())]);
    let output = backups.run(&web, "list", 1);
    assert!(output.contains("the proxy 127.0.0.1") && output.contains("NO_PROXY"), "{output}");
    assert!(!output.contains("hidden"), "{output}");

    eventually(READY_DEADLINE, || async { creating.log().contains("Cannot renew the lock") }).await;
    s3.revive().await;
    let output = finish(creating, 0);
    assert!(output.contains("has 1 video"), "{output}");
}
