//! A public name appears only where its owner has chosen it.

use reqwest::{Client, Method, redirect::Policy};
use serde_json::{Value, json};
use triton_testkit::clips;

use super::{channel_path, edit_site, listed, publish, read, save_channel, school_with_channel, user_path};
use crate::{
    NO_ENCODING,
    api::collections::{School, VIDEOS, collection, hand_ins::hand_in, loans::lend, unzip},
    support::{callers::Caller, test_app::TestApp},
};

const CHANNEL: &str = "/api/v1/channels/olga";

async fn handle_of(who: &Caller, video: &str) -> Value {
    who.json(&format!("{VIDEOS}/{video}")).await["channel"]["handle"].clone()
}

/// The number of public answers about a video that name its channel.
async fn places_with_name(school: &School, video: &str) -> usize {
    let oembed = format!("/oembed?url={}/v/{video}", school.web.origin);
    let mut count = 0;
    for path in [
        VIDEOS,
        &format!("{VIDEOS}/{video}"),
        &format!("/v/{video}"),
        &oembed,
        "/feed.xml",
        "/sitemap.xml",
        "/api/v1/channels",
        "/@olga",
    ] {
        count += usize::from(read(&school.people.anonymous, path).await.1.contains("Olga Builds"));
    }
    count
}

async fn add_picture(school: &School) -> String {
    let file = school.clip.with_file_name("face.png");
    clips::generate(&file, &["-f", "lavfi", "-i", "testsrc2=s=400x200", "-frames:v", "1"]);
    let owner = &school.people.owner;
    let request = owner.request(Method::PUT, &format!("{}/picture", channel_path(owner).await));
    let channel: Value = request.body(std::fs::read(file).unwrap()).send().await.unwrap().json().await.unwrap();
    channel["picture"].as_str().unwrap_or_else(|| panic!("{channel}")).to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn name_is_public_only_while_the_channel_is_chosen_allowed_and_active() {
    let school = School::start(NO_ENCODING).await;
    let (admin, owner) = (&school.people.admin, &school.people.owner);
    let video = publish(&school, "Chair").await;
    assert_eq!(handle_of(&school.people.anonymous, &video).await, Value::Null);
    save_channel(owner, "olga", 200).await;
    assert_eq!(places_with_name(&school, &video).await, 8);

    edit_site(&school, json!({"allow_channels": false})).await;
    assert_eq!(places_with_name(&school, &video).await, 0);
    assert!(listed(&school.people.anonymous, "channel=olga").await.is_empty());
    save_channel(&school.people.creator, "carl", 403).await;
    edit_site(&school, json!({"allow_channels": true})).await;

    let (user, channel) = (user_path(owner).await, channel_path(owner).await);
    admin.send(Method::PATCH, &user, json!({"disabled": true}), 200).await;
    assert_eq!(places_with_name(&school, &video).await, 0);
    admin.send(Method::PATCH, &user, json!({"disabled": false}), 200).await;
    assert_eq!(places_with_name(&school, &video).await, 8);

    assert_eq!(admin.status(Method::DELETE, &channel).await, 204);
    assert_eq!(places_with_name(&school, &video).await, 0);
    assert_eq!(listed(&school.people.anonymous, "").await, ["Chair"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_creators_fill_in_their_own_channel() {
    let school = School::start(NO_ENCODING).await;
    let owner = &school.people.owner;
    let details = json!({"handle": "olga", "name": "Olga"});
    school.people.admin.send(Method::PUT, &channel_path(owner).await, details, 403).await;
    save_channel(&school.people.viewer, "vera", 403).await;
    for handle in ["ab", "has space", "оlga", "../etc", "-olga", &"a".repeat(31)] {
        save_channel(owner, handle, 422).await;
    }
    assert_eq!(save_channel(owner, "@Olga", 200).await["handle"], "olga");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn former_handle_leads_to_the_new_one_and_stays_reserved() {
    let school = school_with_channel().await;
    let (owner, creator) = (&school.people.owner, &school.people.creator);
    publish(&school, "Chair").await;
    save_channel(owner, "workshop", 200).await;
    assert_eq!(school.people.anonymous.json(CHANNEL).await["handle"], "workshop");
    assert!(read(&school.people.anonymous, "/@olga/feed.xml").await.1.contains("Chair"));
    let client = Client::builder().no_proxy().redirect(Policy::none()).build().unwrap();
    let answer = client.get(format!("{}/@olga", school.web.origin)).send().await.unwrap();
    assert_eq!((answer.status().as_u16(), answer.headers()["location"].to_str().unwrap()), (301, "/@workshop"));

    assert_eq!(owner.status(Method::DELETE, &channel_path(owner).await).await, 204);
    for handle in ["OLGA", "workshop"] {
        assert_eq!(save_channel(creator, handle, 409).await["code"], "handle-taken");
    }
    for number in 3..=10 {
        save_channel(owner, &format!("olga{number}"), 200).await;
    }
    assert_eq!(save_channel(owner, "olga11", 409).await["code"], "too-many-handles");
    save_channel(owner, "olga", 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hand_in_loan_and_new_owner_put_no_video_into_a_channel() {
    let school = school_with_channel().await;
    let (admin, owner, creator) = (&school.people.admin, &school.people.owner, &school.people.creator);
    save_channel(creator, "carl", 200).await;
    let handed_in = hand_in(&school, creator).await;
    school.edit(&handed_in, json!({"released": true, "visibility": "public"})).await;
    assert_eq!(handle_of(owner, &handed_in).await, Value::Null);

    let lent = school.web.video().of(creator).title("Lent").create().await;
    lend(admin, &lent, &school.course, 200).await;
    let entries = owner.json(&collection(&school.course, "/videos")).await;
    let entry = entries["items"].as_array().unwrap().iter().find(|entry| entry["id"] == lent).unwrap();
    assert_eq!(entry["channel"]["handle"], "carl");

    let given = school.web.video().of(creator).title("Given").create().await;
    let path = format!("{VIDEOS}/{given}");
    creator.send(Method::PATCH, &path, json!({"owner": "owner", "in_channel": true}), 403).await;
    creator.send(Method::PATCH, &path, json!({"owner": "owner"}), 200).await;
    admin.send(Method::PATCH, &path, json!({"in_channel": true}), 403).await;
    assert_eq!(handle_of(owner, &given).await, Value::Null);
    assert!(listed(owner, "channel=olga").await.is_empty());

    school.edit(&given, json!({"in_channel": true})).await;
    assert_eq!(listed(&school.people.anonymous, "channel=olga").await, ["Given"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn channel_is_in_the_export_of_its_person_and_goes_with_them() {
    let school = school_with_channel().await;
    let (admin, owner) = (&school.people.admin, &school.people.owner);
    let (video, picture) = (publish(&school, "Chair").await, add_picture(&school).await);
    assert_eq!(school.people.anonymous.get(&picture).await.1[..2], [0xff, 0xd8]);
    save_channel(&school.people.creator, "carl", 200).await;
    assert_eq!(owner.status(Method::PUT, "/api/v1/channels/carl/follow").await, 204);
    let user = user_path(owner).await;
    let files = unzip(owner, &format!("{user}/export")).await;
    for (name, content) in
        [("channel.json", "Chairs and tables"), ("channel-picture.json", "jpeg"), ("followed-channels.json", "since")]
    {
        let file = files.iter().find(|file| file.0 == name).unwrap_or_else(|| panic!("no {name}"));
        assert!(String::from_utf8_lossy(&file.1).contains(content), "{name}");
    }

    admin.send(Method::POST, &format!("{user}/removal"), json!({}), 204).await;
    assert_eq!(places_with_name(&school, &video).await, 0);
    assert_eq!(school.people.anonymous.get(&picture).await.0, 404);
    assert_eq!(school.web.running().store().list::<Value>("channel/", 10).await.unwrap().len(), 1);
    save_channel(&school.people.creator, "olga", 409).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn channel_moves_to_another_installation_with_its_person() {
    let school = school_with_channel().await;
    publish(&school, "Chair").await;
    let picture = add_picture(&school).await;
    save_channel(&school.people.owner, "workshop", 200).await;
    assert!(!read(&school.people.admin, "/api/v1/admin/metadata").await.1.contains("Olga Builds"));
    let (_, file) = read(&school.people.admin, "/api/v1/admin/metadata?people=true").await;

    let new = TestApp::start(NO_ENCODING).await;
    let visitor = Caller::anonymous(&new.origin);
    let request = visitor.request(Method::POST, "/api/v1/admin/metadata?without_nodes=true");
    let answer = request.header("content-type", "application/x-ndjson").body(file).send().await.unwrap();
    assert_eq!(answer.status(), 200, "{}", answer.text().await.unwrap());
    assert_eq!(visitor.json(CHANNEL).await, school.people.anonymous.json(CHANNEL).await);
    assert_eq!(listed(&visitor, "channel=workshop").await, ["Chair"]);
    assert_eq!(visitor.get(&picture).await.0, 200);
}
