//! Pages, filters and limits.

use reqwest::Method;
use serde_json::{Value, json};

use super::{Library, ask, items};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_have_pages_filters_and_limits() {
    let text = "Comets.~Comets.";
    let mut library = Library::of(&[("old", "en", text), ("new", "en", text), ("undated", "en", "Comets glow.")]).await;
    let course = library.people.owner.add_collection(json!({"title": "Sky", "visibility": "public"})).await;
    library.edit("old", json!({"recorded_at": "2001-01-01T00:00:00Z", "collection": course})).await;
    library.edit("new", json!({"recorded_at": "2002-01-01T00:00:00Z"})).await;
    library.indexed().await;
    let longest = format!("{}glow", "xöq ".repeat(124));
    let many_words = (100..140).map(|number: u32| number.to_string()).collect::<Vec<_>>().join(" ");
    library
        .check(&[
            ("comets&recorded_before=2002-01-01T00:00:00Z", "old"),
            ("com&recorded_before=2002-01-01T00:00:00Z&limit=1", "old"),
            ("comets&recorded_from=2002-01-01T00:00:00Z&recorded_before=2003-01-01T00:00:00Z", "new"),
            ("comets&recorded_from=2003-01-01T00:00:00Z", "undated"),
            (&format!("why comets glow&collection={course}&limit=1"), "old"),
            (&format!("comets&collection={course}&recorded_from=2002-01-01T00:00:00Z"), ""),
            (&format!("why comets glow&video={}", library.ids["new"]), "new"),
            (&longest, "undated"),
            (&format!("{many_words} glow"), "undated"),
        ])
        .await;

    let guest = &library.people.anonymous;
    for question in ["why comets glow", "com"] {
        let first = ask(guest, &format!("{question}&limit=2")).await;
        let second = ask(guest, &format!("{question}&limit=1&cursor={}", first["next_cursor"].as_str().unwrap())).await;
        assert_eq!([items(&first), items(&second)].concat(), items(&ask(guest, question).await));
        assert_eq!(second["next_cursor"], Value::Null);
    }
    for count in 0..3 {
        let found = ask(guest, &format!("comets&collection={course}&sentences={count}")).await["items"][0].take();
        assert_eq!((found["sentences"].as_array().unwrap().len(), &found["matches"]), (count, &json!(2)));
    }

    let too_long = format!("/api/v1/search?q={longest}s");
    assert_eq!(guest.status(Method::GET, &too_long).await, 200);
    let (status, problem) = guest.get(&format!("{too_long}&match=best")).await;
    let problem: Value = serde_json::from_slice(&problem).unwrap();
    assert!(status == 400 && problem["detail"].as_str().unwrap().contains("500"), "{problem}");
    for bad in ["limit=0", "sentences=101", "cursor=x", "recorded_from=soon"] {
        assert_eq!(guest.status(Method::GET, &format!("/api/v1/search?match=best&q=a&{bad}")).await, 400, "{bad}");
    }
}
