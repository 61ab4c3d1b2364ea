//! Finding videos by the time of their recording.

use reqwest::Method;
use serde_json::json;

use super::{Library, ask, items};

async fn family() -> Library {
    let mut library = Library::of(&[]).await;
    for (name, title, time, visibility) in [
        ("cake", "Cake", "2019-08-20T10:00:00Z", "public"),
        ("beach", "At the beach", "2019-07-12T10:00:00Z", "public"),
        ("fireworks", "Fireworks", "2019-12-31T23:30:00Z", "public"),
        ("later", "Beach", "2021-03-01T10:00:00Z", "public"),
        ("lesson", "Mars in 2021", "2022-01-05T10:00:00Z", "public"),
        ("hidden", "Beach", "2019-07-13T10:00:00Z", "private"),
        ("deleted", "Beach", "2019-07-14T10:00:00Z", "public"),
    ] {
        library.add(name, visibility).await;
        let tags: &[&str] = if title == "Beach" { &[name] } else { &[] };
        library.edit(name, json!({"title": title, "recorded_at": time, "tags": tags})).await;
    }
    assert_eq!(library.people.owner.status(Method::DELETE, &library.path("deleted", "")).await, 204);
    library
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn search_finds_years_months_and_seasons() {
    let mut library = family().await;
    library.indexed().await;
    library
        .check(&[
            ("2019&time_zone=UTC", "beach cake fireworks"),
            ("2019&time_zone=Europe/Berlin", "beach cake"),
            ("summer 2019&time_zone=Nowhere", "beach cake"),
            ("im Sommer 2019", "beach cake"),
            ("verano de 2019", "beach cake"),
            ("l'été 2019", "beach cake"),
            ("summer July 2019", "beach cake"),
            ("août", "cake"),
            ("beach summer 2019", "beach later"),
            ("beach summer", "later beach"),
            ("2019 cak", "cake"),
            ("zebra 2019", ""),
            ("\"2019\"", ""),
            ("2021", "lesson later"),
            ("mars", "lesson"),
            ("summer 2019&recorded_from=2019-08-01T00:00:00Z", "cake"),
        ])
        .await;
    let found = ask(&library.people.anonymous, "beach 2019").await;
    assert_eq!(items(&found).iter().map(|one| one["is_partial"] == true).collect::<Vec<_>>(), [false, true]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn filters_count_only_the_listed_videos() {
    let library = family().await;
    let filters = library.people.anonymous.json("/api/v1/video-filters?time_zone=Europe/Berlin").await;
    let years = [(2022, 1), (2021, 1), (2020, 1), (2019, 2)].map(|(year, count)| json!({"year": year, "count": count}));
    assert_eq!(filters, json!({"years": years, "tags": [{"name": "later", "count": 1}]}));
    let own = library.people.owner.json("/api/v1/video-filters?all=true&tag=hidden").await;
    assert_eq!(own["years"], json!([{"year": 2019, "count": 1}]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn list_has_a_period_and_continues_after_a_video() {
    let library = family().await;
    let period = "recorded_from=2019-08-01T00:00:00Z&recorded_before=2020-01-01T00:00:00Z";
    for (query, expected) in [
        (format!("sort=recorded&{period}"), "Fireworks, Cake"),
        (format!("sort=recorded-oldest&limit=2&after={}", library.ids["cake"]), "Fireworks, Beach"),
        (format!("sort=title&after={}", library.ids["cake"]), "Fireworks, Mars in 2021"),
        (format!("sort=recorded&after={}", library.ids["hidden"]), ""),
    ] {
        let page = library.people.anonymous.json(&format!("/api/v1/videos?{query}")).await;
        let titles: Vec<&str> = items(&page).iter().map(|video| video["title"].as_str().unwrap()).collect();
        assert_eq!(titles.join(", "), expected, "{query}");
    }
}
