//! Tests that the links in Markdown files, and the pages of the manual that any file names, exist.

use std::{
    fs,
    path::{Path, PathBuf},
};

use crate::root;

/// Folders with downloads, build results and videos. Hidden folders are skipped, too.
const SKIPPED: [&str; 7] = ["data", "dist", "node_modules", "paraglide", "project.inlang", "target", "test-output"];

#[test]
fn links_and_named_pages_exist() {
    let mut broken = Vec::new();
    for file in files(&root()) {
        // Pictures and archives are not text.
        let Ok(text) = fs::read_to_string(&file) else { continue };
        let mut targets: Vec<_> = named_pages(&text).filter(|page| !exists(&root().join("README.md"), page)).collect();
        if file.extension().is_some_and(|extension| extension == "md") {
            targets.extend(relative_links(&text).filter(|link| !exists(&file, link)));
        }
        let name = file.strip_prefix(root()).unwrap().display();
        broken.extend(targets.iter().map(|target| format!("{name}: {target}")));
    }
    assert!(broken.is_empty(), "these targets do not exist:\n{}", broken.join("\n"));
}

#[test]
fn missing_files_and_headings_are_noticed() {
    let text = "[a](gone.md), [b](#gone), [c](#tritontube), [d](https://example.com)\n```\n[e](code.md)\n```";
    let broken: Vec<_> = relative_links(text).filter(|link| !exists(&root().join("README.md"), link)).collect();
    assert_eq!(broken, ["gone.md", "#gone"]);
    let named: Vec<_> = named_pages("Open /docs/ or /usr/share/docs/run/etcd.md.").collect();
    assert_eq!(named, ["docs/run/etcd.md"]);
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let (name, kind) = (entry.file_name().to_string_lossy().into_owned(), entry.file_type().unwrap());
        if kind.is_file() {
            found.push(entry.path());
        } else if kind.is_dir() && !name.starts_with('.') && !SKIPPED.contains(&name.as_str()) {
            found.extend(files(&entry.path()));
        }
    }
    found
}

/// Finds the paths of Markdown files below `docs/`, with their anchors.
fn named_pages(text: &str) -> impl Iterator<Item = &str> {
    let is_end = |c: char| !c.is_ascii_alphanumeric() && !"/.#_-".contains(c);
    let paths = text.match_indices("docs/").filter_map(move |(start, _)| text[start..].split(is_end).next());
    paths.map(|path| path.trim_end_matches('.')).filter(|path| path.contains(".md"))
}

fn relative_links(markdown: &str) -> impl Iterator<Item = &str> {
    let rests = prose(markdown).flat_map(|line| line.split("](").skip(1));
    rests.filter_map(|rest| rest.split(')').next()).filter(|link| !link.contains(':'))
}

/// The lines outside of code blocks.
fn prose(markdown: &str) -> impl Iterator<Item = &str> {
    markdown.split("```").step_by(2).flat_map(str::lines)
}

/// Returns true if a link in the file `source` has a target.
fn exists(source: &Path, link: &str) -> bool {
    let (path, fragment) = link.split_once('#').unwrap_or((link, ""));
    let target = if path.is_empty() { source.to_owned() } else { source.with_file_name(path) };
    if fragment.is_empty() {
        return target.exists();
    }
    let text = fs::read_to_string(target).unwrap_or_default();
    prose(&text).any(|line| line.starts_with('#') && anchor(line) == fragment)
}

/// The anchor that GitHub gives to a heading.
fn anchor(heading: &str) -> String {
    let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    title.chars().filter(|c| c.is_alphanumeric() || "-_".contains(*c)).collect()
}
