//! Unit tests of `connection`.

use std::fs;

use admin_cli::connection::package_secret;

fn uses_secret(settings: &str, server: &str) -> bool {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("web.env"), settings).unwrap();
    fs::write(directory.path().join("cluster.secret"), "0123456789abcdef").unwrap();
    package_secret(directory.path(), &server.parse().unwrap()).is_some()
}

#[test]
fn secret_of_the_package_is_used_for_its_web_service() {
    for (settings, server) in [
        ("#TRITON_LISTEN=0.0.0.0:9000", "http://127.0.0.1:8080"),
        ("TRITON_LISTEN=0.0.0.0:8080", "http://127.0.0.1:8080"),
        ("TRITON_LISTEN=\"[::]:80\"", "http://[::1]"),
        ("TRITON_LISTEN=0.0.0.0:8080\nTRITON_LISTEN=192.0.2.1:9000\n", "http://192.0.2.1:9000"),
    ] {
        assert!(uses_secret(settings, server), "{settings} {server}");
    }
}

#[test]
fn secret_of_the_package_is_used_for_no_other_server() {
    for server in [
        "http://127.0.0.1:8081",
        "http://192.0.2.1:8080",
        "http://[::1]:8080",
        "http://localhost:8080",
        "http://127.0.0.1.example.com:8080",
        "https://127.0.0.1:8080",
    ] {
        assert!(!uses_secret("TRITON_LISTEN=0.0.0.0:8080", server), "{server}");
    }
    for settings in ["TRITON_LISTEN=0.0.0.0:9000", "TRITON_LISTEN=192.0.2.1:8080", "TRITON_LISTEN=nonsense"] {
        assert!(!uses_secret(settings, "http://127.0.0.1:8080"), "{settings}");
    }
}
