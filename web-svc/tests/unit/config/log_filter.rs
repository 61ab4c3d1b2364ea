//! Unit tests of `config::log_filter`.

use std::path::Path;

use web_svc::config::log_filter::{full_targets, with_full_targets};

#[test]
fn earlier_target_gets_its_layer_and_keeps_its_level() {
    assert_eq!(
        with_full_targets("warn,web_svc::jobs=debug,web_svc::live::run[run]=trace,audit=info"),
        "web_svc::ingest::jobs=debug,web_svc::ingest::live::run[run]=trace,\
         warn,web_svc::jobs=debug,web_svc::live::run[run]=trace,audit=info"
    );
}

#[test]
fn more_specific_target_counts_in_any_order() {
    let filter = with_full_targets("web_svc::transfer::backup=debug,web_svc::transfer=warn");
    let last = filter.split(',').rfind(|directive| directive.starts_with("web_svc::operation::backup="));
    assert_eq!(last, Some("web_svc::operation::backup=debug"));
}

#[test]
fn other_filters_stay_as_they_are() {
    for filter in ["", "info", "web_svc=debug", "web_svc::ingest::jobs=off", "web_svc::service", "web_svc::=,,"] {
        assert_eq!(with_full_targets(filter), filter);
    }
}

#[test]
fn divided_module_means_all_its_parts() {
    let parts = ["operation::transfer", "operation::backup", "service::move_storage", "service::recover"];
    assert_eq!(full_targets("transfer"), parts);
    assert_eq!(full_targets("transfer::recover::report")[1], "service::recover::report");
}

#[test]
fn every_module_of_release_0_3_leads_to_code() {
    let modules = "access collections comments handover http https jobs leader_tasks links live lti machines mail notices \
                   outbox personal_data playback site speech statistics streams transfer upkeep uploads videos webhooks \
                   year_end";
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let exists = |target: &String| {
        let path = source.join(target.replace("::", "/"));
        path.is_dir() || path.with_extension("rs").is_file()
    };
    for module in modules.split_whitespace() {
        let mut targets = full_targets(module);
        // Some features have no routes.
        targets.retain(|target| !target.ends_with("::routes"));
        assert!(!targets.is_empty() && targets.iter().all(exists), "{module}: {targets:?}");
    }
}
