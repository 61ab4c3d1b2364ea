use triton_api::{
    Page,
    rest::{
        caption::{Caption, CaptionKind, CaptionOrigin},
        video::VideoState,
    },
};

use crate::{lists::video, run, scripted_server::Server};

const ID: &str = "AZqxJ2QkcYuS5T3mVb0aXw";
const CAPTIONS: &str = "/api/v1/videos/AZqxJ2QkcYuS5T3mVb0aXw/captions";

fn caption() -> Caption {
    Caption {
        automatic: false,
        etag: String::new(),
        language: "pt-BR".parse().unwrap(),
        label: Some("Legendas".to_owned()),
        kind: CaptionKind::Captions,
        origin: CaptionOrigin::Uploaded,
        url: format!("/media/{ID}/captions/pt-BR.vtt?v=5d0c1f7e"),
        warnings: Vec::new(),
        warning_details: Vec::new(),
    }
}

#[tokio::test]
async fn captions_are_listed_added_and_deleted() {
    let server = Server::start().await;
    let page = Page { items: vec![caption()], next_cursor: None };
    server.on(&format!("GET {CAPTIONS}"), 200, &page);
    let warnings = vec!["Line 6 was left out.".to_owned()];
    server.on(&format!("PUT {CAPTIONS}/pt-BR"), 201, &Caption { warnings, ..caption() });
    server.on(&format!("DELETE {CAPTIONS}/pt-BR"), 204, &());
    let listed = run(&server.url, &["video", "captions", "list", ID]).await;
    let line =
        format!("pt-BR     Legendas  captions  uploaded  {}/media/{ID}/captions/pt-BR.vtt?v=5d0c1f7e\n", server.url);
    assert!(listed.code == 0 && listed.stdout.ends_with(&line), "{}{}", listed.stdout, listed.stderr);

    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("a.srt");
    std::fs::write(&file, "some captions").unwrap();
    let path = file.to_str().unwrap();
    let options = ["--label", "Legendas", "--hard-of-hearing"];
    let added = run(&server.url, &[&["video", "captions", "add", ID, "PT-br", path], &options[..]].concat()).await;
    assert!(added.code == 0 && added.stdout.starts_with("Added pt-BR: http"), "{}{}", added.stdout, added.stderr);
    assert_eq!(added.stderr, "Line 6 was left out.\n");
    let deleted = run(&server.url, &["video", "captions", "delete", ID, "pt-br"]).await;
    assert_eq!(deleted.code, 0, "{}", deleted.stderr);
    let seen = server.seen();
    assert_eq!(&seen[1].body[..], b"some captions");
    assert!(seen[1].line.contains("label=Legendas") && seen[1].line.contains("kind=captions"), "{}", seen[1].line);

    for (arguments, word) in
        [(["add", ID, "english", path], "language tag"), (["add", ID, "en", "/no/such/file"], "Cannot read")]
    {
        let refused = run(&server.url, &[&["video", "captions"], &arguments[..]].concat()).await;
        assert!(refused.code == 2 && refused.stderr.contains(word), "{}", refused.stderr);
    }
}

#[tokio::test]
async fn poster_is_a_file_a_frame_or_automatic() {
    let server = Server::start().await;
    let path = format!("/api/v1/videos/{ID}/poster");
    for method in ["PUT", "PUT", "DELETE"] {
        server.on(&format!("{method} {path}"), 200, &video("t", VideoState::Ready));
    }
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("a.png");
    std::fs::write(&file, "a picture").unwrap();
    for choice in [&[file.to_str().unwrap()][..], &["--time", "1:02"], &["--automatic"]] {
        let chosen = run(&server.url, &[&["video", "poster", ID], choice].concat()).await;
        assert_eq!(chosen.code, 0, "{choice:?}: {}", chosen.stderr);
    }
    let seen = server.seen();
    assert_eq!(
        (&seen[0].headers["content-type"], &seen[0].body[..]),
        (&"image/png".parse().unwrap(), &b"a picture"[..])
    );
    assert_eq!(&seen[1].body[..], br#"{"time_ms":62000}"#);
    assert!(seen[2].line.starts_with("DELETE"), "{}", seen[2].line);
    for wrong in [&["--automatic", "--time", "0:01"][..], &["--time", "soon"], &[]] {
        assert_eq!(run(&server.url, &[&["video", "poster", ID], wrong].concat()).await.code, 2, "{wrong:?}");
    }
}
