//! Unit tests of `config::mail_flags`.

use clap::Parser;
use triton_http::Clock;
use web_svc::config::mail_flags::{MailArgs, sender};

#[derive(Parser)]
struct Flags {
    #[command(flatten)]
    mail: MailArgs,
}

fn refusal(flags: &str) -> String {
    let flags = Flags::parse_from(format!("web-svc --mail-from a@b.example {flags}").split(' '));
    flags.mail.load(None, &Clock::default()).err().unwrap().to_string()
}

#[test]
fn unusable_urls_are_refused_without_being_repeated() {
    for url in ["smtp://anna:secret@mail", "smtp://secret@mail", "secret:25", "smtp://mail?tls=secret"] {
        let error = refusal(&format!("--smtp-url {url}"));
        assert!(error.starts_with("--smtp-url") && !error.contains("secret"), "{error}");
    }
}

#[test]
fn oauth_needs_all_of_its_flags_and_https() {
    let flags = "--smtp-url smtp://mail --smtp-oauth-client-id id";
    assert!(refusal(flags).starts_with("OAuth for mail needs"));
    assert!(refusal(&format!("{flags} --smtp-oauth-url https://login")).starts_with("OAuth for mail needs"));
    assert!(refusal(&format!("{flags} --smtp-password-file f --smtp-oauth-url http://login")).contains("https://"));
}

#[test]
fn name_of_the_sender_needs_no_quotes() {
    for (written, name) in [
        ("Hill School, Videos (no reply)", "Hill School, Videos (no reply)"),
        ("[Videos] St. Mary's: Süd", "[Videos] St. Mary's: Süd"),
        ("\"Hill, Videos\"", "Hill, Videos"),
    ] {
        let found = sender(&format!("{written} <a@b.example>")).unwrap();
        assert_eq!((found.name.as_deref(), found.email.domain()), (Some(name), "b.example"));
    }
    assert_eq!(sender("Hill, School\r\nBcc: c@d.example <a@b.example>"), None);
}
