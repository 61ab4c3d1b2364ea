//! `tritonctl activity`.

use triton_api::rest::activity::{Activity, ActivityPage, ActivityQuery, SiteChange};

use crate::{
    connection::Session,
    failure::Failure,
    table::{self, enum_name},
};

/// Lists who changed what, newest first.
pub(crate) async fn run(session: &Session, all: bool) -> Result<(), Failure> {
    let mut query = ActivityQuery::default();
    let mut page = session.client.activity(&query).await?;
    while all && let Some(cursor) = page.next_cursor.take() {
        query.cursor = Some(cursor);
        let next = session.client.activity(&query).await?;
        page.items.extend(next.items);
        page.site_changes.extend(next.site_changes);
        page.next_cursor = next.next_cursor;
    }
    if page.next_cursor.is_some() {
        session.output.note("There are more: --all lists them.");
    }
    session.output.show(&page, render)
}

fn render(page: &ActivityPage) -> String {
    let others = page.items.iter().cloned().map(|Activity { at, who, kind, event, subject, detail, .. }| {
        (at, [who, event.unwrap_or_else(|| enum_name(&kind)), subject.unwrap_or_default(), detail.unwrap_or_default()])
    });
    let of_site = page.site_changes.iter().cloned().map(|SiteChange { at, who, settings, .. }| {
        (at, [who, "site-changed".to_owned(), String::new(), settings.join(", ")])
    });
    let mut changes: Vec<_> = others.chain(of_site).collect();
    changes.sort_by_key(|(at, _)| std::cmp::Reverse(*at));
    let mut rows = table::with_headings(&["TIME", "WHO", "CHANGE", "~SUBJECT", "DETAIL"]);
    for (at, [who, kind, subject, detail]) in changes {
        table::add(&mut rows, [at.strftime("%F %R").to_string(), who, kind, subject, detail]);
    }
    table::render(&rows, "No changes.")
}
