//! Unit tests of `config::audience_flags`.

use web_svc::config::audience_flags::default_connections;

#[test]
fn default_follows_the_memory_and_the_open_files() {
    let machines = [(1 << 29, None), (4 << 30, None), (64 << 30, None), (4 << 30, Some(4096))];
    assert_eq!(machines.map(|(memory, files)| default_connections(memory, files)), [8192, 32_768, 65_536, 3072]);
}
