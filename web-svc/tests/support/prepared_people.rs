//! Signed-in people without the cost of their passwords: an import of the accounts that the real service has made once.
//!
//! Their stored hash names the smallest parameters of Argon2, so a sign-in takes the real route but no time.

use argon2::{Algorithm, Argon2, Params, PasswordHasher as _, Version};
use bytes::BytesMut;
use reqwest::Method;
use serde_json::Value;
use triton_api::{
    UserId,
    metadata::{MetadataHeader, Order, Writer, route::METADATA},
};
use triton_testkit::Site;

use super::{
    callers::{Caller, PASSWORD, People},
    templates,
    test_app::TestApp,
};
use crate::NO_ENCODING;

/// The name, the role and the groups of a further person.
pub(crate) type Member = (&'static str, &'static str, &'static [&'static str]);

impl People {
    /// Protects an installation, and signs in one person per role.
    pub(crate) async fn of(web: &Site) -> Self {
        Self::with(web, []).await.0
    }

    /// Like [`Self::of`], with further people.
    pub(crate) async fn with<const N: usize>(web: &Site, members: [Member; N]) -> (Self, [Caller; N]) {
        let anonymous = Caller::anonymous(&web.origin);
        import_accounts(&anonymous, &members).await;
        let people = Self {
            admin: anonymous.sign_in("admin").await,
            owner: anonymous.sign_in("owner").await,
            creator: anonymous.sign_in("creator").await,
            viewer: anonymous.sign_in("viewer").await,
            anonymous,
        };
        let mut callers = Vec::new();
        for (name, ..) in members {
            callers.push(people.anonymous.sign_in(name).await);
        }
        (people, callers.try_into().unwrap())
    }
}

async fn import_accounts(operator: &Caller, members: &[Member]) {
    let name = format!("people-{}.jsonl", blake3::hash(format!("{members:?}").as_bytes()));
    let export = templates::cached(&name, || export_accounts(members)).await;
    let request = operator.request(Method::POST, &format!("{METADATA}?without_nodes=true"));
    let answer = request.body(with_new_ids(&export).freeze()).send().await.unwrap();
    assert_eq!(answer.status(), 200, "{}", answer.text().await.unwrap());
}

/// The lines of an export with cheap hashes.
async fn export_accounts(members: &[Member]) -> String {
    let web = TestApp::start(NO_ENCODING).await;
    let admin = People::set_up(&web).await.admin;
    for (name, role, groups) in members {
        admin.add_person(name, role, groups).await;
    }
    let params = Params::new(Params::MIN_M_COST, Params::MIN_T_COST, Params::MIN_P_COST, None).unwrap();
    let hash = Argon2::new(Algorithm::Argon2id, Version::V0x13, params).hash_password(PASSWORD.as_bytes()).unwrap();
    let mut export = String::from_utf8(admin.get(&format!("{METADATA}?people=true")).await.1).unwrap();
    for user in users(&export) {
        export = export.replace(user["password_hash"].as_str().unwrap(), &hash.to_string());
    }
    export
}

/// People of two installations never have the same id. New ids need another order and another checksum.
fn with_new_ids(export: &str) -> BytesMut {
    let mut export = export.to_owned();
    for user in users(&export) {
        export = export.replace(user["id"].as_str().unwrap(), &UserId::generate().to_string());
    }
    let header: MetadataHeader = serde_json::from_str(export.lines().next().unwrap()).unwrap();
    let mut records = records(&export);
    records.sort_by_cached_key(|(key, _)| Order::of(key));

    let mut writer = Writer::default();
    let mut file = BytesMut::new();
    writer.header(&header, &mut file).unwrap();
    for (key, value) in records {
        writer.record(&key, &value.to_string(), &mut file).unwrap();
    }
    writer.trailer(&mut file).unwrap();
    file
}

/// The accounts in the order of their creation.
fn users(export: &str) -> Vec<Value> {
    let values = records(export).into_iter().map(|(_, value)| value);
    let mut users: Vec<Value> = values.filter(|value| value["password_hash"].is_string()).collect();
    users.sort_by_cached_key(|user| *user["id"].as_str().unwrap().parse::<UserId>().unwrap().as_bytes());
    users
}

fn records(export: &str) -> Vec<(String, Value)> {
    let lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    lines.filter_map(|mut line| Some((line["key"].as_str()?.to_owned(), line["value"].take()))).collect()
}
