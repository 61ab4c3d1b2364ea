//! `tritonctl doctor`.

use triton_api::rest::{
    certificate::CertificateStatus,
    health::{Finding, Health, Machine, VideoQueue, VideoSpace},
    slides::SlideSupport,
};

use super::cluster_command::bucket_usage;
use crate::{
    connection::Session,
    failure::Failure,
    public_route,
    quantities::bytes,
    table::{self, enum_name, fields},
};

const BLIND_SPOTS: &str = "Each node reports its machine. A node in a container needs --machine for that. Virtual \
                           machines on one computer stop together.";
const UNOPTIMISED: &str =
    "not optimised, and so several times slower. Install the package, or use `PROFILE=release make run`";
const ALWAYS: &str =
    "always. An hour of video can take hours of processor time. For archives, `--encode when-watched` saves most of it";
const WHEN_WATCHED: &str = "when watched. Until then, a video has one quality, no preview thumbnails and no searchable slides. Its first viewer may need a core";

#[derive(Debug, Clone, Copy, clap::Args)]
pub(crate) struct DoctorArguments {
    /// Instead, try the way that viewers take: the proxy at the site's public address, and the cache
    #[arg(long)]
    public: bool,
    /// The duration of the slow test request
    #[arg(long, requires = "public", default_value_t = 70, value_parser = clap::value_parser!(u8).range(1..=240))]
    seconds: u8,
}

pub(crate) async fn run(session: &Session, arguments: DoctorArguments) -> Result<(), Failure> {
    if arguments.public { check_public_route(session, arguments.seconds).await } else { check_health(session).await }
}

async fn check_public_route(session: &Session, seconds: u8) -> Result<(), Failure> {
    let report = public_route::check(session, seconds).await?;
    let shown = session.output.show(&report, |report| {
        let findings: Vec<String> = report.findings.iter().map(finding).collect();
        format!("Through {}:\n\n{}", table::plain(&report.address), findings.join("\n"))
    });
    match report.findings.into_iter().find(|finding| finding.severity.needs_attention()) {
        Some(finding) => Err(Failure::Failed(finding.text)),
        None => shown,
    }
}

async fn check_health(session: &Session) -> Result<(), Failure> {
    let health = session.client.health().await.map_err(|error| match Failure::from(error) {
        Failure::NotFound(_) => {
            Failure::Failed("This server is too old for `doctor`. Run `tritonctl cluster status`.".to_owned())
        }
        other => other,
    })?;
    let shown = session.output.show(&health, render);
    // Monitoring gets the exit code even if it does not read the output.
    if health.summary.severity.needs_attention() {
        return Err(Failure::Failed(health.summary.text));
    }
    shown
}

fn render(health: &Health) -> String {
    // The verdict covers only the storage nodes. Without a member of etcd, it would promise too much.
    let lacks_member = health.findings.iter().any(|finding| finding.code == "etcd-member-missing");
    let survival = health.survival.as_ref().filter(|survival| !lacks_member && !health.findings.contains(survival));
    let others = health.findings.iter().chain(survival).filter(|finding| **finding != health.summary);
    let findings: Vec<String> = [&health.summary].into_iter().chain(others).map(finding).collect();
    let backup = health.last_backup.as_ref().map_or_else(
        || "none".to_owned(),
        |backup| format!("{}, in {}", backup.taken_at.strftime("%F %R UTC"), backup.destination),
    );
    let certificate = health.certificate.as_ref();
    let figures = fields(&[
        ("Storage", health.bucket.as_ref().map_or_default(|bucket| bucket.address.clone())),
        ("Space", health.bucket.as_ref().map_or_else(|| space(&health.space), bucket_usage)),
        ("Queue", queue(&health.queue)),
        ("Encoding", if health.queue.encodes_when_watched { WHEN_WATCHED } else { ALWAYS }.to_owned()),
        ("Slides", health.slides.map_or_default(slides)),
        ("Certificate", certificate.map_or_default(certificate_end)),
        ("Authority", certificate.and_then(|own| own.authority_fingerprint.clone()).unwrap_or_default()),
        ("Last backup", backup),
        ("Proxy, cache", "`tritonctl doctor --public` tries them".to_owned()),
        ("Version", health.version.clone()),
        ("Build", if health.needs_optimised_build { UNOPTIMISED.to_owned() } else { String::new() }),
    ]);
    let mut parts = vec![findings.join("\n"), figures];
    if health.bucket.is_none() {
        parts.push(machines(&health.machines));
    }
    if health.machines.len() > 1 {
        parts.push(BLIND_SPOTS.to_owned());
    }
    parts.join("\n\n")
}

fn finding(finding: &Finding) -> String {
    let advice = finding.advice.replace('\n', &format!("\n{:<9} ", ""));
    let lines = format!("{:<9} {}\n{:<9} {advice}", enum_name(&finding.severity), finding.text, "");
    lines.trim_end().to_owned()
}

fn space(space: &VideoSpace) -> String {
    let free = space.free_bytes.map_or_else(|| "an unknown amount".to_owned(), bytes);
    let end = space.days_left.map_or_default(|days| format!(", for about {days} days"));
    format!("{} used, {free} free{end}", bytes(space.used_bytes))
}

fn slides(support: SlideSupport) -> String {
    match support {
        SlideSupport::Missing => "not read. Install tesseract-ocr and tesseract-ocr-deu, then restart".to_owned(),
        SlideSupport::On | SlideSupport::Off => enum_name(&support),
    }
}

fn certificate_end(CertificateStatus { name, source, expires_at, .. }: &CertificateStatus) -> String {
    let end = expires_at.map_or_else(|| "none yet".to_owned(), |at| at.strftime("until %F %R UTC").to_string());
    format!("{end}, for {name} ({source})")
}

fn queue(queue: &VideoQueue) -> String {
    format!("{} in progress, {} waiting, {} failed", queue.processing, queue.waiting, queue.failed)
}

fn machines(machines: &[Machine]) -> String {
    let mut rows = table::with_headings(&["MACHINE", ">FREE", "SAFE TO SWITCH OFF?"]);
    for Machine { name, capacity_bytes, free_bytes, switch_off, .. } in machines {
        let free = if *capacity_bytes == 0 { "-".to_owned() } else { bytes(*free_bytes) };
        let answer = enum_name(&switch_off.answer).replace('-', " ");
        table::add(&mut rows, [name.clone(), free, format!("{answer}: {}", switch_off.text)]);
    }
    table::render(&rows, "No machines.")
}
