//! Secrets of individual nodes on this machine.
//!
//! If web-svc runs without a cluster secret, its embedded storage node has its own secret in a file that only its user
//! can read. When the node refuses a request, it names this file. A caller that can read the file is allowed to use the
//! node. So workers and other storage nodes of the same user need no configuration.

use std::{
    collections::HashMap,
    ffi::OsStr,
    net::IpAddr,
    os::unix::ffi::OsStrExt as _,
    path::Path,
    sync::{Arc, PoisonError, RwLock},
};

use http::HeaderMap;
use triton_api::secret::{ClusterSecret, NODE_SECRET_FILE, NODE_SECRET_HEADER};

/// The length of a generated secret. It prevents other files from being used as a secret.
const SECRET_HEX_DIGITS: usize = 64;

/// The known secrets by `host:port`. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct NodeSecrets(Arc<RwLock<HashMap<String, ClusterSecret>>>);

impl NodeSecrets {
    /// The secret of a node, if the node has asked for one.
    pub(crate) fn of(&self, authority: &str) -> Option<ClusterSecret> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).get(authority).cloned()
    }

    /// Reads the secret that a refused request needs. Returns true if the request should be repeated.
    pub(crate) fn learn(&self, authority: &str, refusal: &HeaderMap) -> bool {
        // Another machine could name the file of this machine's node, and replay the signature that it gets.
        if !is_loopback(authority) {
            return false;
        }
        let Some(secret) = refusal.get(NODE_SECRET_HEADER).and_then(|file| read(file.as_bytes())) else { return false };
        self.0.write().unwrap_or_else(PoisonError::into_inner).insert(authority.to_owned(), secret);
        true
    }
}

fn is_loopback(authority: &str) -> bool {
    let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
    let address = host.trim_start_matches('[').trim_end_matches(']').parse::<IpAddr>();
    host == "localhost" || address.is_ok_and(|address| address.is_loopback())
}

fn read(file: &[u8]) -> Option<ClusterSecret> {
    let file = Path::new(OsStr::from_bytes(file));
    if !file.is_absolute() || file.file_name() != Some(OsStr::new(NODE_SECRET_FILE)) {
        return None;
    }
    let text = std::fs::read_to_string(file).ok()?;
    let is_generated = text.trim().len() == SECRET_HEX_DIGITS && text.trim().bytes().all(|b| b.is_ascii_hexdigit());
    if is_generated { text.parse().ok() } else { None }
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    #[test]
    fn only_the_file_of_a_node_is_read_for_its_secret() {
        let dir = std::env::temp_dir().join(format!("triton-{}", uuid::Uuid::new_v4()));
        std::fs::create_dir(&dir).unwrap();
        let secret = "5".repeat(SECRET_HEX_DIGITS);
        let learn_from = |authority: &str, name: &str, text: &str| {
            std::fs::write(dir.join(name), text).unwrap();
            let mut refusal = HeaderMap::new();
            refusal.insert(NODE_SECRET_HEADER, HeaderValue::from_str(dir.join(name).to_str().unwrap()).unwrap());
            let secrets = NodeSecrets::default();
            (secrets.learn(authority, &refusal), secrets.of(authority).is_some())
        };
        let learn = |name: &str, text: &str| learn_from("127.0.0.1:8090", name, text);
        assert_eq!(learn(NODE_SECRET_FILE, &secret), (true, true));
        assert_eq!(learn("id_ed25519", &secret), (false, false));
        assert_eq!(learn(NODE_SECRET_FILE, "a password that is long enough"), (false, false));
        assert_eq!(learn_from("[::1]:8090", NODE_SECRET_FILE, &secret), (true, true));
        assert_eq!(learn_from("10.0.0.7:8090", NODE_SECRET_FILE, &secret), (false, false), "another machine");
        std::fs::remove_dir_all(dir).unwrap();
    }
}
