//! Pages of people, the search for them, and the counts of groups.

use reqwest::Method;
use serde_json::{Value, json};
use triton_api::rest::account::{User, folded_name};

use super::many_people::user_id;
use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

const OTHERS: usize = 2_000;

/// Adds enough people that a search needs the indexes. Some have the same display name.
async fn add_pupils(admin: &Caller) {
    let names = ["Zoë O'Neil", "İpek Öz", "anna berg", "Anna", "山田 太郎", "Jo-Ann 100%", "Abcab"];
    let mut rows: Vec<String> = (0..70).map(|at| format!("p{at};{};{}a\n", names[at % 7], at % 12)).collect();
    // These match no text of the test. They push most of the others out of the window that a search reads first.
    rows.extend((0..OTHERS).map(|at| format!("b{at};Bb {at};\n")));
    let import = admin.request(Method::POST, "/api/v1/user-imports");
    let answer = import.body(format!("Benutzername;Name;Gruppe\n{}", rows.concat())).send().await.unwrap();
    assert_eq!(answer.status(), 200);
}

fn names(page: &Value) -> Vec<String> {
    page["items"].as_array().unwrap().iter().map(|user| user["name"].as_str().unwrap().to_owned()).collect()
}

/// The user names on all pages of a list.
async fn paged(caller: &Caller, path: &str) -> Vec<String> {
    let (mut found, mut cursor) = (Vec::new(), Some(String::new()));
    let limit = if path.ends_with("q=") { 200 } else { 4 };
    while let Some(after) = cursor {
        let page = caller.json(&format!("{path}&limit={limit}&cursor={after}")).await;
        cursor = page["next_cursor"].as_str().map(str::to_owned);
        assert!(names(&page).len() == limit || cursor.is_none(), "{path}: {page}");
        found.extend(names(&page));
    }
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_and_searches_find_the_same_people_as_reading_all() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, creator, .. } = People::of(&web).await;
    add_pupils(&admin).await;
    let path = format!("/api/v1/users/{}", user_id(&admin, "p5").await);
    admin.send(Method::PATCH, &path, json!({"display_name": "Zz 1a", "disabled": true}), 200).await;
    let all: Vec<User> = serde_json::from_value(admin.json("/api/v1/users").await["items"].take()).unwrap();
    assert_eq!(all.len(), 74 + OTHERS);
    assert!(all.is_sorted_by_key(|user| (user.display_name.to_lowercase(), user.id.to_string())));
    let those = |fits: &dyn Fn(&User) -> bool| -> Vec<String> {
        all.iter().filter(|user| fits(user)).map(|user| user.name.clone()).collect()
    };

    for text in ["", "a", "ZOE\u{308} o'", "ipek", "田", "太郎", "%", "0%", "o-a", "o a", "abcabc", "p69", "1a", "\"*"]
    {
        let has = |name: &String| folded_name(name).contains(&folded_name(text));
        let has_name = |user: &User| has(&user.name) || has(&user.display_name);
        let fits = |user: &User| has_name(user) || user.groups.iter().any(has);
        let path = format!("/api/v1/users?q={}", text.replace('%', "%25"));
        assert_eq!(names(&admin.json(&path).await), those(&fits), "{text}");
        assert_eq!(paged(&admin, &path).await, those(&fits), "{text}");
        let in_group = those(&|user| fits(user) && user.groups == ["5a"]);
        assert_eq!(paged(&admin, &format!("{path}&group=5a")).await, in_group, "{text}");
        if text.chars().count() > 1 {
            let mut expected = those(&|user| !user.disabled && has_name(user));
            expected.extend(those(&|user| !user.disabled && fits(user) && !has_name(user)));
            expected.truncate(20);
            assert_eq!(names(&creator.json(&format!("{path}&staff=true")).await), expected, "{text}");
        }
    }
    let exact = those(&|user| user.groups == ["1a"] || user.name == "p5");
    assert_eq!(paged(&admin, "/api/v1/users?q=1A&exact_group=true").await, exact);
    assert_eq!(paged(&admin, "/api/v1/users?staff=true").await, ["admin", "creator", "owner"]);
    let members = those(&|user| user.groups == ["5a"] && !user.disabled);
    assert_eq!(paged(&admin, "/api/v1/groups/members?name=5a").await, members);
    assert_eq!(admin.status(Method::GET, "/api/v1/users?limit=1&cursor=*").await, 400);

    admin.send(Method::PATCH, &path, json!({"groups": ["band"]}), 200).await;
    let members_of = async |name: &str| {
        let groups = admin.json("/api/v1/groups").await;
        groups["items"].as_array().unwrap().iter().find(|one| one["name"] == name).map(|one| one["members"].clone())
    };
    assert_eq!((members_of("5a").await, members_of("band").await), (Some(json!(5)), Some(json!(0))));
    assert_eq!(admin.status(Method::DELETE, &path).await, 204);
    assert_eq!(members_of("band").await, None);
    assert!(paged(&admin, "/api/v1/users?q=zz").await.is_empty());
    let creators = json!({"role": "creator", "with_password": 2, "with_second_factor": 0, "with_password_link": 0});
    let counts = admin.json("/api/v1/role-counts").await["items"].clone();
    assert_eq!(counts[1], creators);
    let viewers = counts.as_array().unwrap().iter().find(|count| count["role"] == "viewer").unwrap();
    assert!(viewers["with_password_link"].as_u64().unwrap() >= 70, "the imported people are missing: {viewers}");
}
