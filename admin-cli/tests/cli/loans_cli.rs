//! The commands for loans, copies and ends.

use serde_json::{Value, json};
use triton_api::{
    CollectionId,
    rest::{loan::Loan, video::VideoState},
};

use crate::{lists::video, run, scripted_server::Server};

fn course(id: CollectionId) -> Value {
    json!({
        "id": id, "title": "Biology", "description": "", "order": "manual", "visibility": "private", "owner": null,
        "can_manage": true, "can_own": true, "pinned": false, "is_saved": false, "video_count": 1,
        "duration_ms": 0, "unreleased_count": 0,
        "created_at": "2026-11-23T02:30:00Z", "archived": true, "delete_on": "2026-08-01", "deletion_waits": true,
    })
}

#[tokio::test]
async fn commands_send_loans_and_ends_and_show_them() {
    let (server, id, mut cells) = (Server::start().await, CollectionId::generate(), video("Cells", VideoState::Ready));
    let available_from = "2027-02-01T08:00:00Z".parse().ok();
    cells.loan = Some(Loan {
        allow_download: false,
        needs_launch: false,
        collection: id,
        title: "Biology".to_owned(),
        lent_by: None,
        available_from,
    });
    cells.loans.extend(cells.loan.clone());
    let (path, video) = (format!("/api/v1/collections/{id}"), cells.id);
    let mut copy = course(id);
    copy["not_lent"] = json!([{"id": video, "title": "Frogs"}]);
    server.on(&format!("GET {path}"), 200, &course(id)).on(&format!("PATCH {path}"), 200, &course(id));
    server.on(&format!("GET {path}/videos"), 200, &json!({"items": [cells], "next_cursor": null}));
    server.on(&format!("POST {path}/videos"), 200, &json!({"hidden": []})).on(&format!("POST {path}/copy"), 201, &copy);
    server.on(&format!("PATCH {path}/videos/{video}"), 200, &cells);
    server.on(&format!("GET /api/v1/videos/{video}"), 200, &cells);
    server.on(&format!("DELETE /api/v1/videos/{video}/loans/{id}"), 204, &());

    let ends = json!({"available_until": "2027-07-01T12:00:00Z", "delete_on": null});
    for (command, body, shown) in [
        ("collection add C V --lend", json!({"ids": [video], "lend": true}), "lent, from 2027-02-01 08:00 UTC"),
        ("collection schedule C V --available-from none", json!({"available_from": null}), "Cells"),
        ("collection copy C Again", json!({"title": "Again"}), "Frogs"),
        ("collection archive C", json!({"archived": true}), "2026-08-01 had passed"),
        ("collection edit C --available-until 2027-07-01T12:00Z --delete-on none", ends, "Archived"),
        ("video show V", Value::Null, "Lent to"),
        ("video end-loan V C", Value::Null, ""),
    ] {
        let (command, earlier) = (format!("{command} ").replace(" C ", &format!(" {id} ")), server.seen().len());
        let command = command.replace(" V ", &format!(" {video} "));
        let ran = run(&server.url, &command.split_whitespace().collect::<Vec<_>>()).await;
        assert!(ran.code == 0 && ran.stdout.contains(shown), "{command}: {}{}", ran.stdout, ran.stderr);
        assert_eq!(serde_json::from_slice::<Value>(&server.seen()[earlier].body).unwrap_or_default(), body);
    }
}
