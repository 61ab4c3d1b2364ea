//! `tritonctl notifications`.

use triton_api::rest::notice::{Notices, ReadNotices};

use crate::{connection::Session, failure::Failure, quantities, table};

/// Lists the caller's notices. With `read`, it then marks them as read, but none that has arrived since.
pub(crate) async fn run(session: &Session, read: bool) -> Result<(), Failure> {
    let notices = session.client.notices().await?;
    session.output.show(&notices, render)?;
    if read && notices.unread > 0 {
        let until = notices.items.iter().map(|notice| notice.at).max();
        session.client.read_notices(ReadNotices { until }).await?;
    }
    Ok(())
}

fn render(notices: &Notices) -> String {
    let mut rows = table::with_headings(&["TIME", "STATE", "~NOTICE", "DEADLINE", "PAGE"]);
    for notice in &notices.items {
        let state = if notice.unread { "new" } else { "read" }.to_owned();
        let deadline = notice.deadline.map_or_default(quantities::utc);
        table::add(&mut rows, [quantities::utc(notice.at), state, notice.text.clone(), deadline, notice.path.clone()]);
    }
    table::render(&rows, "No notices.")
}
