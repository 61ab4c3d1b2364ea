//! Tests that the modules of web-svc use each other as ARCHITECTURE.md describes.

use std::{
    fs,
    path::{Path, PathBuf},
};

/// From the lowest to the highest.
const LAYERS: [&str; 8] = ["base", "library", "ingest", "teaching", "messages", "config", "operation", "service"];
const ENTRIES_MAX: usize = 12;

type ModulePath = Vec<String>;

#[test]
fn no_import_points_to_a_higher_layer() {
    let mut wrong = Vec::new();
    for (module, text) in modules() {
        let Some(own) = layer(&module) else { continue };
        for used in used_paths(&module, &text) {
            let may_use_handlers = is_in_routes(&module) || module[0] == "service";
            if layer(&used).is_none_or(|other| other > own) || (is_in_routes(&used) && !may_use_handlers) {
                wrong.push(format!("{} uses {}", module.join("::"), used.join("::")));
            }
        }
    }
    assert!(wrong.is_empty(), "see the layers in ARCHITECTURE.md: {wrong:#?}");
}

#[test]
fn handlers_are_in_the_routes_of_their_feature() {
    for (module, text) in modules() {
        assert!(is_in_routes(&module) || !text.contains("#[utoipa::path"), "{module:?} has a handler");
    }
}

#[test]
fn every_folder_is_a_layer() {
    let entries: Vec<_> = fs::read_dir(source()).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(entries.len() <= ENTRIES_MAX, "{entries:#?}");
    for folder in entries.iter().filter(|entry| entry.is_dir()) {
        assert!(LAYERS.iter().any(|layer| folder.ends_with(layer)), "{} is no layer", folder.display());
    }
}

#[test]
fn uploads_and_jobs_stay_apart() {
    for (module, text) in modules() {
        let other = match module.get(1).map(String::as_str) {
            Some("uploads") => "jobs",
            Some("jobs") => "uploads",
            _ => continue,
        };
        let is_other = |path: &ModulePath| path.get(1).is_some_and(|name| name == other);
        assert!(!used_paths(&module, &text).iter().any(is_other), "{module:?} uses {other}");
    }
}

#[test]
fn nested_relative_and_inline_paths_are_found() {
    let module = ["library", "videos", "posters"].map(str::to_owned);
    let text =
        "use crate::{a::{self, b as c}, d}; // crate::no\n use super::super::e; pub(crate) fn f() { crate::g::h(1) }";
    let found: Vec<String> = used_paths(&module, text).iter().map(|path| path.join("::")).collect();
    assert_eq!(found, ["a::self", "a::b", "d", "library::e", "g::h"]);
}

fn layer(path: &[String]) -> Option<usize> {
    LAYERS.iter().position(|layer| path.first().is_some_and(|name| name == layer))
}

fn is_in_routes(path: &[String]) -> bool {
    path.get(2).is_some_and(|name| name == "routes")
}

fn source() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../web-svc/src")
}

/// The path and the text of each module.
fn modules() -> Vec<(ModulePath, String)> {
    let mut found = Vec::new();
    let mut pending = vec![source()];
    while let Some(path) = pending.pop() {
        if path.is_dir() {
            pending.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let name = path.strip_prefix(source()).unwrap().with_extension("");
            let module = name.iter().map(|part| part.to_str().unwrap().to_owned()).filter(|part| part != "mod");
            found.push((module.collect(), fs::read_to_string(path).unwrap()));
        }
    }
    assert!(!found.is_empty());
    found
}

/// The paths in a module that begin with `crate` or `super`, from the root of the crate.
fn used_paths(module: &[String], text: &str) -> Vec<ModulePath> {
    let code: Vec<&str> = text.lines().map(|line| line.split("//").next().unwrap()).collect();
    let code = code.join("\n");
    let (code, tests) = code.split_once("\nmod tests {").unwrap_or((&code, ""));
    let mut found = Vec::new();
    for (mut rest, module) in [(code, module.to_vec()), (tests, [module, &["tests".to_owned()]].concat())] {
        while let Some(start) = ["crate::", "super::"].iter().filter_map(|root| rest.find(root)).min() {
            rest = read_tree(&rest[start..], module.clone(), &mut found);
        }
    }
    found
}

/// Reads a path, or a tree of them as in `use`. Returns the text after it.
fn read_tree<'a>(text: &'a str, mut path: ModulePath, found: &mut Vec<ModulePath>) -> &'a str {
    let text = text.trim_start();
    if let Some(mut rest) = text.strip_prefix('{') {
        while !rest.trim_start().starts_with('}') {
            rest = read_tree(rest, path.clone(), found);
            rest = rest[rest.find([',', '}']).unwrap()..].trim_start_matches(',');
        }
        return &rest.trim_start()[1..];
    }
    let (name, rest) = text.split_at(text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len()));
    match name {
        "crate" => path.clear(),
        "super" => drop(path.pop()),
        _ => path.push(name.to_owned()),
    }
    if let Some(rest) = rest.strip_prefix("::") {
        return read_tree(rest, path, found);
    }
    found.push(path);
    rest
}
