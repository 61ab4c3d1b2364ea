//! Finds out on which machine this node runs.
//!
//! The name must be equal for all nodes of a machine, and must survive a restart. Clones of a virtual machine often
//! share their host name and `/etc/machine-id`, so the address of a network card is part of the fingerprint.

use std::{fs, path::Path};

use triton_api::rest::storage::MACHINE_FINGERPRINT_MARK;

/// The longest name of a machine. Every host name fits.
const NAME_BYTES_MAX: usize = 253;
const FINGERPRINT_DIGITS: usize = 8;

/// Checks the value of `--machine`. An empty one means that the node finds the name itself.
///
/// # Errors
/// A text that describes valid names.
pub fn parse_machine(name: &str) -> Result<String, String> {
    if name.len() <= NAME_BYTES_MAX && name.chars().all(is_allowed) {
        return Ok(name.to_owned());
    }
    Err(format!("the name of a machine has at most {NAME_BYTES_MAX} characters of A-Z, a-z, 0-9, '.', '_' and '-'"))
}

fn is_allowed(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '.' | '_' | '-')
}

/// The host name with a fingerprint. It is not cached, so the nodes of a renamed machine agree without a restart.
pub(crate) fn detect() -> String {
    name_below(Path::new("/"))
}

/// The name for people: the value of `--machine`, or else the host name.
pub fn shown_machine(chosen: Option<&str>) -> String {
    chosen.filter(|name| !name.is_empty()).map_or_else(|| host_name(Path::new("/")), str::to_owned)
}

fn host_name(root: &Path) -> String {
    // The sandbox of a service can hide `/proc/sys`.
    let host = read(&root.join("etc/hostname")).or_else(|| read(&root.join("proc/sys/kernel/hostname")));
    host.unwrap_or_default().chars().filter(|c| is_allowed(*c)).take(NAME_BYTES_MAX).collect()
}

fn name_below(root: &Path) -> String {
    let host = host_name(root);
    // machine-id(5) asks programs to show only a keyed hash of the id.
    let mut hasher = blake3::Hasher::new_derive_key("TritonTube machine, version 1");
    hasher.update(read(&root.join("etc/machine-id")).unwrap_or_default().as_bytes());
    hasher.update(card_address(root).unwrap_or_default().as_bytes());
    let fingerprint = hasher.finalize().to_hex();
    format!("{host}{MACHINE_FINGERPRINT_MARK}{}", &fingerprint[..FINGERPRINT_DIGITS])
}

/// The lowest address of a network card. Virtual interfaces come and go, so they count only if there is no card.
fn card_address(root: &Path) -> Option<String> {
    let interfaces = fs::read_dir(root.join("sys/class/net")).ok()?.flatten().map(|entry| entry.path());
    let (cards, others): (Vec<_>, Vec<_>) = interfaces.partition(|interface| interface.join("device").exists());
    let interfaces = if cards.is_empty() { others } else { cards };
    let addresses = interfaces.iter().filter_map(|interface| read(&interface.join("address")));
    addresses.filter(|address| address.chars().any(|digit| !matches!(digit, '0' | ':'))).min()
}

fn read(path: &Path) -> Option<String> {
    let text = fs::read_to_string(path).ok()?;
    text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The name of a machine with these interfaces. Only `eth0` is a card.
    fn name_with(interfaces: &[(&str, &str)]) -> String {
        let root = tempfile::tempdir().unwrap();
        let write = |path: &str, text: &str| {
            let path = root.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, format!("{text}\n")).unwrap();
        };
        write("etc/hostname", "debian");
        write("etc/machine-id", "0123456789abcdef0123456789abcdef");
        write("sys/class/net/lo/address", "00:00:00:00:00:00");
        for (name, address) in interfaces {
            write(&format!("sys/class/net/{name}/address"), address);
            if *name == "eth0" {
                write("sys/class/net/eth0/device", "");
            }
        }
        name_below(root.path())
    }

    #[test]
    fn clones_with_the_same_host_name_and_id_are_different_machines() {
        for interface in ["eth0", "veth0"] {
            let original = name_with(&[(interface, "52:54:00:00:00:01")]);
            assert!(original.starts_with("debian+"), "{original}");
            assert_ne!(original, name_with(&[(interface, "52:54:00:00:00:02")]));
        }
    }

    #[test]
    fn new_bridge_does_not_rename_a_machine() {
        let card = ("eth0", "52:54:00:00:00:01");
        assert_eq!(name_with(&[card]), name_with(&[card, ("docker0", "02:42:00:00:00:01")]));
    }

    #[test]
    fn chosen_name_cannot_look_like_a_detected_one() {
        assert!(parse_machine("rack-1.nas_2").is_ok());
        assert!(parse_machine("nas+12345678").is_err());
    }
}
