//! The statuses and the tags of pages. `checkers/test_public_site.py` gives their content to other people's parsers.

use reqwest::Method;
use serde_json::json;
use triton_api::{CollectionId, VideoId};

use super::{edit_site, publish, read, school_with_channel};
use crate::api::collections::{VIDEOS, token};

const NO_INDEX: &str = r#"<meta name="robots" content="noindex" />"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unknown_missing_and_hidden_pages_get_the_same_404() {
    let school = school_with_channel().await;
    let (lecture, deleted) = (school.lecture("Cells").await, publish(&school, "Gone").await);
    school.people.owner.send(Method::DELETE, &format!("{VIDEOS}/{deleted}"), json!({}), 204).await;
    let unknown = read(&school.people.anonymous, "/nonsense").await;
    assert!(unknown.0 == 404 && unknown.1.contains(r#"id="app""#), "{unknown:?}");
    let hidden = [format!("/v/{lecture}"), format!("/c/{}", school.course)];
    let missing = [
        format!("/v/{}", VideoId::generate()),
        format!("/c/{}", CollectionId::generate()),
        format!("/v/{deleted}"),
        format!("/s/{}", "0".repeat(32)),
        "/v/nonsense".to_owned(),
        "/@nobody".to_owned(),
        "/@nobody/feed.xml".to_owned(),
        "/about".to_owned(),
        "/sitemap-1-2.xml".to_owned(),
    ];
    for path in hidden.iter().chain(&missing) {
        assert_eq!(read(&school.people.anonymous, path).await, unknown, "{path}");
    }
    for path in &hidden {
        let (status, page) = read(&school.pupil, path).await;
        assert!(status == 200 && page == unknown.1, "{path} has no private text, even for its audience");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_fixed_address_of_the_router_is_a_page() {
    let school = school_with_channel().await;
    edit_site(&school, json!({"about": "Since 1950."})).await;
    let router = include_str!("../../../ui/src/utilities/routing/route.ts");
    let (fixed, _) = router.split_once("function parseNamed").unwrap();
    let paths: Vec<&str> =
        fixed.lines().filter_map(|line| line.trim().strip_prefix("case '")?.strip_suffix("':")).collect();
    assert!(paths.len() > 20, "{paths:?}");
    for path in paths.into_iter().chain(["/help/use/videos", "/lti/join", "/invite/a", "/password/a", "/confirm/a"]) {
        assert_eq!(read(&school.people.anonymous, path).await.0, 200, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_listed_pages_invite_search_engines_and_only_while_the_site_allows_it() {
    let school = school_with_channel().await;
    let visitor = &school.people.anonymous;
    let (public, unlisted) = (publish(&school, "Chair").await, publish(&school, "Draft").await);
    school.edit(&unlisted, json!({"visibility": "unlisted"})).await;
    let link = school.people.owner.send(Method::POST, &format!("{VIDEOS}/{public}/links"), json!({}), 201).await;
    let is_indexed = async |path: &str| {
        let (status, page) = read(visitor, path).await;
        assert_eq!(status, 200, "{path}");
        !page.contains(NO_INDEX)
    };
    let listed = ["/".to_owned(), "/@olga".to_owned(), format!("/v/{public}")];
    for path in &listed {
        assert!(is_indexed(path).await, "{path}");
    }
    for path in [format!("/v/{unlisted}"), format!("/s/{}", token(&link)), "/search".to_owned()] {
        assert!(!is_indexed(&path).await, "{path}");
    }
    assert!(read(visitor, "/robots.txt").await.1.contains(&format!("Sitemap: {}/sitemap.xml", school.web.origin)));

    edit_site(&school, json!({"allow_indexing": false})).await;
    for path in &listed {
        assert!(!is_indexed(path).await, "{path}");
    }
    assert_eq!(read(visitor, "/sitemap.xml").await.0, 404);
    assert!(!read(visitor, "/robots.txt").await.1.contains("Sitemap"));
}
