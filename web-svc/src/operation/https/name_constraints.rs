//! The extension that lets an authority sign only for one site (RFC 5280, 4.2.1.10).
//!
//! It is not marked as critical, because Mbed TLS would refuse the whole certificate, and OBS uses that library. Browsers and
//! operating systems obey it all the same.

use std::net::IpAddr;

use rcgen::CustomExtension;
use yasna::{DERWriter, Tag};

const OID: [u64; 4] = [2, 5, 29, 30];
const PERMITTED_TAG: u64 = 0;
const EXCLUDED_TAG: u64 = 1;
const DNS_TAG: u64 = 2;
const NETWORK_TAG: u64 = 7;

/// A kind of name, and its bytes. A network is an address, followed by its mask.
type Subtree = (u64, Vec<u8>);

/// Both names and addresses need a constraint, because a kind without one is unrestricted.
pub(super) fn only(site: &str) -> CustomExtension {
    let name = |name: &str| (DNS_TAG, name.as_bytes().to_vec());
    let host = |address: &[u8]| (NETWORK_TAG, [address, &vec![0xff; address.len()]].concat());
    let all_networks = |address_bytes: usize| (NETWORK_TAG, vec![0; 2 * address_bytes]);
    let (permitted, excluded) = match site.parse() {
        Ok(IpAddr::V4(address)) => (vec![host(&address.octets()), name("invalid")], Vec::new()),
        Ok(IpAddr::V6(address)) => (vec![host(&address.octets()), name("invalid")], Vec::new()),
        // A permitted name includes all names below it, and a server may be called `media` or `school.example`.
        Err(_) => (vec![name(site)], vec![name(&format!(".{site}")), all_networks(4), all_networks(16)]),
    };
    let content = yasna::construct_der(|writer| {
        writer.write_sequence(|fields| {
            fields.next().write_tagged_implicit(Tag::context(PERMITTED_TAG), |list| write(list, &permitted));
            if !excluded.is_empty() {
                fields.next().write_tagged_implicit(Tag::context(EXCLUDED_TAG), |list| write(list, &excluded));
            }
        });
    });
    CustomExtension::from_oid_content(&OID, content)
}

fn write(list: DERWriter<'_>, subtrees: &[Subtree]) {
    list.write_sequence(|list| {
        for (tag, bytes) in subtrees {
            list.next().write_sequence(|subtree| {
                subtree.next().write_tagged_implicit(Tag::context(*tag), |name| name.write_bytes(bytes));
            });
        }
    });
}
