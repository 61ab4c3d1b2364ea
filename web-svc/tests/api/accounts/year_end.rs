//! The end of a school year.

use reqwest::Method;
use serde_json::{Value, json};
use triton_records::RecordKey;

use super::{
    many_people::{token, user, user_id},
    sessions::tritonctl,
};
use crate::{
    NO_ENCODING,
    support::{
        backups::Backups,
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

const YEAR_END: &str = "/api/v1/year-end";
const PREVIEW: &str = "/api/v1/year-end/preview";
const CONTINUATION: &str = "/api/v1/year-end/continuation";
const METADATA: &str = "/api/v1/admin/metadata";
const CLASSES: [&str; 3] = ["7b", "8b", "9b"];

/// Three classes, each with one pupil and one course. `owner` leads 7b and 9b, and `creator` is a member of 9b.
struct School {
    web: TestApp,
    people: People,
    pupils: Vec<Caller>,
    courses: Vec<String>,
}

impl School {
    async fn open() -> Self {
        Self::in_app(TestApp::start(NO_ENCODING).await).await
    }

    async fn in_app(web: TestApp) -> Self {
        let people = People::of(&web).await;
        let People { admin, owner, .. } = &people;
        let (mut pupils, mut courses) = (Vec::new(), Vec::new());
        for (name, class) in ["ada", "ben", "cem"].into_iter().zip(CLASSES) {
            pupils.push(admin.add_person(name, "viewer", &[class]).await);
            let id = owner.add_collection(json!({"title": class, "shared_with": group(class)})).await;
            courses.push(format!("/api/v1/collections/{id}"));
        }
        for class in ["7b", "9b"] {
            let leaders = format!("/api/v1/groups/leaders?name={class}");
            admin.send(Method::PUT, &leaders, json!({"users": ["owner"]}), 200).await;
        }
        let teacher = json!({"ids": [user_id(admin, "creator").await], "add_groups": ["9b"]});
        admin.send(Method::PATCH, "/api/v1/users", teacher, 200).await;
        admin.send(Method::POST, "/api/v1/invitations", json!({"groups": ["8b"]}), 201).await;
        Self { web, people, pupils, courses }
    }

    async fn proposal(&self) -> Value {
        self.people.admin.json(YEAR_END).await["proposal"].take()
    }

    /// The pupils who stay must see their own course, and nobody may see another one.
    async fn check_courses(&self) {
        for (class, pupil) in self.pupils.iter().enumerate() {
            for (course, path) in self.courses.iter().enumerate().filter(|(course, _)| (class, *course) != (2, 2)) {
                let status = pupil.status(Method::GET, path).await;
                assert_eq!(status == 200, class == course, "{} and the course of {}", pupil.name, CLASSES[course]);
            }
        }
    }

    async fn check_ended(&self) {
        let admin = &self.people.admin;
        self.check_courses().await;
        let leaders = json!([{"name": "owner", "display_name": "owner"}]);
        let groups = json!([{"name": "8b", "members": 1, "leaders": leaders}, {"name": "9b", "members": 1}]);
        assert_eq!(admin.json("/api/v1/groups").await["items"], groups);
        assert_eq!(admin.json("/api/v1/invitations").await["items"][0]["groups"], json!(["9b"]));
        for (name, groups, disabled) in [("ada", "8b", false), ("cem", "", true), ("creator", "", false)] {
            let person = user(admin, name).await;
            let found = (person["groups"][0].as_str().unwrap_or_default(), person["disabled"] == true);
            assert_eq!(found, (groups, disabled), "{name}");
        }
        for course in &self.courses {
            assert_eq!(admin.json(course).await["archived"], true);
        }
    }

    /// Lets the catalog accept this number of commits, and refuse all later ones. The marks of tasks do not count.
    async fn allow_commits(&self, commits: i64) {
        let catalog = format!("sqlite://{}", self.web.data_dir().join("catalog.db").display());
        let pool = sqlx::SqlitePool::connect(&catalog).await.unwrap();
        for statement in [
            "CREATE TABLE IF NOT EXISTS allowed (id INTEGER PRIMARY KEY, revision INTEGER)",
            "CREATE TRIGGER IF NOT EXISTS crash BEFORE INSERT ON records
             WHEN NEW.revision > (SELECT revision FROM allowed) AND NEW.key NOT LIKE 'cluster/task/%'
             BEGIN SELECT RAISE(ABORT, 'crash'); END",
            "CREATE TRIGGER IF NOT EXISTS marked AFTER INSERT ON records WHEN NEW.key LIKE 'cluster/task/%'
             BEGIN UPDATE allowed SET revision = revision + 1; END",
            "CREATE TRIGGER IF NOT EXISTS resumed AFTER UPDATE ON records WHEN NEW.key LIKE 'cluster/task/%'
             BEGIN UPDATE allowed SET revision = revision + 1; END",
            "CREATE TRIGGER IF NOT EXISTS unmarked AFTER DELETE ON records WHEN OLD.key LIKE 'cluster/task/%'
             BEGIN UPDATE allowed SET revision = revision + 1; END",
        ] {
            sqlx::query(statement).execute(&pool).await.unwrap();
        }
        let allow = "REPLACE INTO allowed SELECT 1, value + ? FROM meta WHERE name = 'revision'";
        sqlx::query(allow).bind(commits).execute(&pool).await.unwrap();
        pool.close().await;
    }

    /// Sends a plan, lets it make this number of commits, and returns the state of the run.
    async fn advance(&self, plan: &Value, commits: i64) -> Value {
        self.allow_commits(commits).await;
        self.people.admin.request(Method::POST, YEAR_END).json(plan).send().await.unwrap();
        self.allow_commits(1_000).await;
        self.people.admin.json(YEAR_END).await["last"].take()
    }
}

fn group(name: &str) -> Value {
    json!({"users": [], "groups": [name]})
}

fn moves(pairs: &[(&str, &str)]) -> Value {
    pairs.iter().map(|(from, to)| json!({"from": from, "to": to})).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_and_repeated_requests_move_each_class_once() {
    let school = School::open().await;
    let (admin, plan) = (&school.people.admin, school.proposal().await);
    assert_eq!((&plan["moves"], &plan["leaving"]), (&moves(&[("7b", "8b"), ("8b", "9b")]), &json!(["9b"])));
    let preview = admin.send(Method::POST, PREVIEW, plan.clone(), 200).await;
    assert_eq!(preview["leavers"], json!([{"name": "cem", "display_name": "cem"}]));
    assert_eq!((&preview["staying"][0]["name"], &preview["ended_shares"]), (&json!("creator"), &json!(1)));

    let run = || admin.send(Method::POST, YEAR_END, plan.clone(), 200);
    let (first, second, third) = tokio::join!(run(), run(), run());
    assert_eq!([&second, &third, &run().await], [&first; 3]);
    school.check_ended().await;
    let other = json!({"number": 1, "moves": moves(&[("9b", "10b")])});
    admin.send(Method::POST, YEAR_END, other, 409).await;
    let activity = admin.json("/api/v1/activity").await;
    let count = |event: &str| activity["items"].as_array().unwrap().iter().filter(|one| one["event"] == event).count();
    assert_eq!(["year-end-started", "group-renamed", "group-deleted", "year-ended"].map(count), [1, 2, 1, 1]);

    let forgotten = school.people.owner.add_collection(json!({"title": "Forgotten"})).await;
    admin.send(Method::POST, YEAR_END, json!({"number": 2, "archive": [forgotten]}), 200).await;
    assert_eq!(school.proposal().await["moves"], json!([]));
    school.web.pass_hours(91 * 24);
    let next = admin.sign_in("admin").await.json(YEAR_END).await;
    assert_eq!((&next["proposal"]["number"], &next["proposal"]["moves"]), (&json!(3), &moves(&[("8b", "9b")])));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_interruption_shows_a_class_the_course_of_another() {
    let mut school = School::open().await;
    let plan = school.proposal().await;
    let (mut commits, mut interruptions, mut before) = (1, 0, Value::Null);
    loop {
        let run = school.advance(&plan, commits).await;
        if !run["ended_at"].is_null() {
            break;
        }
        school.check_courses().await;
        // Some steps repeat a commit at each attempt, so now and then they get two.
        commits = if run == before && interruptions % 6 == 5 { 2 } else { 1 };
        (before, interruptions) = (run, interruptions + 1);
        assert!(interruptions < 100, "{before}");
        if interruptions == 12 {
            school.web.restart().await;
        }
    }
    assert!(interruptions >= 20, "{interruptions}");
    school.check_ended().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unfinished_run_locks_its_groups_until_it_is_cancelled() {
    let school = School::open().await;
    let People { admin, owner, .. } = &school.people;
    let plan = json!({"number": 1, "moves": moves(&[("7b", "8b"), ("8b", "9b"), ("9b", "10b")])});
    while school.advance(&plan, 2).await["steps_done"] == 0 {}
    // This stops in the middle of the second move.
    assert_eq!(school.advance(&plan, 2).await["steps_done"], 1);

    admin.send(Method::POST, "/api/v1/groups", json!({"name": "7c"}), 409).await;
    admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "x"}), 409).await;
    admin.send(Method::POST, "/api/v1/users", json!({"name": "new", "groups": ["8B"]}), 409).await;
    let import = admin.request(Method::POST, "/api/v1/user-imports").header("content-type", "text/csv");
    assert_eq!(import.body("User name,Group\nnew,7b\n").send().await.unwrap().status(), 409);
    let export = admin.get(METADATA).await.1;
    let import = admin.request(Method::POST, &format!("{METADATA}?without_nodes=true")).body(export);
    assert!(import.send().await.unwrap().text().await.unwrap().contains("The end of the year"));
    for (class, status) in [("9b", 409), ("10b", 201)] {
        let new = json!({"title": "New", "shared_with": group(class)});
        owner.send(Method::POST, "/api/v1/collections", new, status).await;
    }

    admin.send(Method::DELETE, YEAR_END, Value::Null, 200).await;
    assert_eq!(admin.send(Method::POST, CONTINUATION, Value::Null, 200).await["steps_done"], 1);
    let rest = school.proposal().await;
    assert_eq!(rest["moves"], moves(&[("8b", "9b"), ("7b", "8b")]));
    admin.send(Method::POST, YEAR_END, rest, 200).await;
    school.check_courses().await;
    for (name, class) in [("ada", "8b"), ("ben", "9b"), ("cem", "10b")] {
        assert_eq!(user(admin, name).await["groups"], json!([class]));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_preview_and_the_run_refuse_the_same_plans() {
    let school = School::open().await;
    let People { admin, owner, .. } = &school.people;
    owner.add_collection(json!({"title": "Old", "shared_with": group("10b")})).await;
    for (reason, mut plan) in [
        ("cycle", json!({"moves": moves(&[("7b", "8b"), ("8b", "7b")])})),
        ("name-taken", json!({"moves": moves(&[("7b", "8B")])})),
        ("name-taken", json!({"moves": moves(&[("9b", "10b")])})),
        ("same-name", json!({"moves": moves(&[("7b", "x"), ("8b", "X")])})),
        ("bad-name", json!({"moves": moves(&[("7b", " ")])})),
        ("repeated-group", json!({"moves": moves(&[("7b", "x")]), "end_shares": ["7b"]})),
        ("unknown-group", json!({"leaving": ["6b"]})),
        ("unknown-collection", json!({"archive": ["AZqxJ2QkcYuS5T3mVb0aXw"]})),
        ("bad-heir", json!({"leaving": ["9b"]})),
        ("bad-heir", json!({"leaving": ["9b"], "includes_creators": true, "heir": "creator"})),
    ] {
        plan["number"] = json!(1);
        let problem = admin.send(Method::POST, PREVIEW, plan.clone(), 200).await["problems"][0].take();
        assert_eq!(problem["reason"], reason, "{plan}");
        assert_eq!(admin.send(Method::POST, YEAR_END, plan, 422).await["detail"], problem["detail"]);
    }
    assert_eq!(admin.json(YEAR_END).await["last"], Value::Null);
    // Only shares are left of 10b. It gives up its name, and its former pupils are not asked to leave again.
    let plan = school.proposal().await;
    assert_eq!((&plan["moves"][2], &plan["leaving"]), (&json!({"from": "9b", "to": "10b"}), &json!(["10b"])));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leavers_are_removed_after_the_handover() {
    let school = School::open().await;
    let People { admin, owner, creator, .. } = &school.people;
    let video = school.web.video().of(creator).visibility("private").create().await;
    let course = creator.add_collection(json!({"title": "Films", "shared_with": group("7b")})).await;
    let loan = json!({"ids": [video], "lend": true});
    creator.send(Method::POST, &format!("/api/v1/collections/{course}/videos"), loan, 200).await;
    // An administrator, and a pupil who repeats the year.
    let staying = json!({"ids": [user_id(admin, "admin").await, user_id(admin, "ben").await], "add_groups": ["9b"]});
    admin.send(Method::PATCH, "/api/v1/users", staying, 200).await;
    let mut plan = school.proposal().await;
    (plan["leavers"], plan["includes_creators"], plan["heir"]) = (json!("remove"), json!(true), json!("owner"));
    plan["removal"] = json!({"trash_videos": true});

    let heir = format!("/api/v1/users/{}", user_id(admin, "owner").await);
    admin.send(Method::PATCH, &heir, json!({"quota_bytes": 1}), 200).await;
    let preview = admin.send(Method::POST, PREVIEW, plan.clone(), 200).await;
    assert_eq!((&preview["problems"][0]["reason"], &preview["videos"]), (&json!("heir-quota"), &json!(1)));
    admin.send(Method::PATCH, &heir, json!({"quota_bytes": null}), 200).await;
    admin.send(Method::POST, YEAR_END, plan, 200).await;

    let users = admin.json("/api/v1/users").await;
    let names: Vec<_> = users["items"].as_array().unwrap().iter().map(|one| one["name"].as_str().unwrap()).collect();
    assert_eq!(names, ["ada", "admin", "ben", "owner", "viewer"]);
    assert_eq!(owner.json(&format!("/api/v1/collections/{course}")).await["owner"], "owner");
    assert_eq!(school.pupils[0].status(Method::GET, &format!("/api/v1/videos/{video}")).await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ended_shares_end_playback_and_the_links_and_loans_of_editors() {
    let school = School::open().await;
    let People { admin, owner, creator, anonymous, viewer } = &school.people;
    let details = json!({"title": "Club", "editors": group("9b"), "shared_with": {"users": ["viewer"], "groups": []}});
    let club = format!("/api/v1/collections/{}", owner.add_collection(details).await);
    let lent = school.web.video().of(creator).visibility("private").create().await;
    creator.send(Method::POST, &format!("{club}/videos"), json!({"ids": [lent], "lend": true}), 200).await;
    let link = creator.send(Method::POST, &format!("{club}/links"), json!({}), 201).await;
    let link = format!("/api/v1/collection-links/{}", token(&link));
    let video = format!("/api/v1/videos/{}", school.web.video().of(owner).visibility("private").create().await);
    owner.send(Method::PATCH, &video, json!({"shared_with": group("9b")}), 200).await;
    let address = school.pupils[2].json(&video).await["playback"]["hls"].as_str().unwrap().to_owned();
    let lent = format!("/api/v1/videos/{lent}");
    let allowed = async || {
        let opened = anonymous.request(Method::POST, &link).json(&json!({})).send().await.unwrap().status();
        [anonymous.get(&address).await.0, opened, viewer.get(&lent).await.0].map(|status| status == 200)
    };
    assert_eq!(allowed().await, [true; 3]);

    admin.send(Method::POST, YEAR_END, json!({"number": 1, "end_shares": ["9b"]}), 200).await;
    assert_eq!(allowed().await, [false; 3]);
    assert_eq!(user(admin, "cem").await["groups"], json!(["9b"]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn groups_of_the_provider_lose_their_shares_instead_of_moving() {
    // Nobody signs in with this provider, so it never has to answer.
    let provider = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let issuer = format!("--oidc-issuer=http://{}", provider.local_addr().unwrap());
    let flags = [NO_ENCODING, &[&issuer, "--oidc-client-id=tritontube", "--oidc-groups-claim=groups"]].concat();
    let school = School::in_app(TestApp::start(&flags).await).await;
    let People { admin, owner, .. } = &school.people;
    for name in ["ada", "ben", "cem"] {
        let key = RecordKey::user(user_id(admin, name).await.parse().unwrap());
        let mut record = school.web.running().store().get::<Value>(&key).await.unwrap().unwrap().value;
        record["provider_sign_in_at"] = record["created_at"].clone();
        school.web.put_record(key, record).await;
    }
    owner.add_collection(json!({"title": "Of an emptied class", "shared_with": group("6b")})).await;

    let plan = school.proposal().await;
    assert_eq!(json!([plan["moves"], plan["leaving"], plan["end_shares"]]), json!([[], [], ["7b", "8b", "9b", "6b"]]));
    let moving = json!({"number": 1, "moves": moves(&[("9b", "10b")])});
    assert_eq!(admin.send(Method::POST, PREVIEW, moving, 200).await["problems"][0]["reason"], "provider-group");
    admin.send(Method::POST, YEAR_END, plan, 200).await;
    assert_eq!(school.pupils[0].status(Method::GET, &school.courses[0]).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tritonctl_finishes_a_run_that_was_restored_from_a_backup() {
    let (mut school, mut backups) = (School::open().await, Backups::in_directory());
    let home = tempfile::tempdir().unwrap();
    let [password, file] = ["password", "plan.json"].map(|name| home.path().join(name));
    let run = |web: &TestApp, line: &str, expected: &str| {
        let (is_done, text) = tritonctl(home.path(), web, line);
        assert!(is_done && text.contains(expected), "{line}: {text}");
        text
    };
    std::fs::write(&password, PASSWORD).unwrap();
    let (login, end) =
        (format!("login admin --password-file {}", password.display()), format!("year end {}", file.display()));
    run(&school.web, &login, "");
    let plan = run(&school.web, "year propose", "moves");
    std::fs::write(&file, &plan).unwrap();
    run(&school.web, &format!("{end} --dry-run"), "Disable (1): cem");
    let plan = serde_json::from_str(&plan).unwrap();
    while school.advance(&plan, 3).await["steps_done"] != 3 {}

    let new = json!({"name": "backup", "scopes": ["read", "admin"]});
    let new = school.people.admin.send(Method::POST, "/api/v1/tokens", new, 201).await;
    backups.variables.push(("TRITON_TOKEN", new["secret"].as_str().unwrap().to_owned()));
    backups.run(&school.web, "create", 0);
    backups.variables.clear();
    school.web = TestApp::start(NO_ENCODING).await;
    backups.run(&school.web, "restore", 0);

    run(&school.web, &login, "");
    run(&school.web, "site open", "");
    run(&school.web, "year status", "3 of 5 steps");
    run(&school.web, "year continue --json", "\"steps_done\":5");
    run(&school.web, &end, "Plan 1 finished");
    let visitor = Caller::anonymous(&school.web.origin);
    school.people.admin = visitor.sign_in("admin").await;
    school.pupils = vec![visitor.sign_in("ada").await, visitor.sign_in("ben").await];
    school.check_ended().await;
}
