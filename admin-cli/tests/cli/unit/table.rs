//! Unit tests of `table`.

use admin_cli::table::{add, fields, render, with_headings};

#[test]
fn columns_line_up_and_lines_end_without_blanks() {
    let mut table = with_headings(&["NAME", ">SIZE", "NOTE"]);
    add(&mut table, ["a".to_owned(), "10".to_owned(), String::new()]);
    add(&mut table, ["longer".to_owned(), "1".to_owned(), "x".to_owned()]);
    assert_eq!(render(&table, ""), "NAME    SIZE  NOTE\na         10\nlonger     1  x");
    assert_eq!(render(&with_headings(&["NAME"]), "None."), "None.");
}

#[test]
fn narrow_table_keeps_ids_whole_and_breaks_long_titles() {
    let mut table = with_headings(&["ID", "~TITLE", "STATE", ">LENGTH", ">SIZE", "QUALITY", "CREATED"]);
    let id = "AZqxJ2QkcYuS5T3mVb0aXw";
    let cells = [id, "IMG_20240511_142233", "ready", "2:05", "5.0 MiB", "720p", "2026-11-23 02:30"];
    add(&mut table, cells.map(str::to_owned));
    let text = render(table.set_width(80), "");
    assert!(text.contains(id) && text.contains("2026-11-23"), "{text}");
    assert!(text.lines().all(|line| line.len() <= 80), "{text}");
}

#[test]
fn control_characters_in_titles_are_replaced() {
    let mut table = with_headings(&["TITLE"]);
    add(&mut table, ["\u{1b}[2Jgone\nnext".to_owned()]);
    let text = render(&table, "") + &fields(&[("Title", "\u{1b}]0;x\u{7}".to_owned())]);
    assert!(!text.contains('\u{1b}') && !text.contains('\u{7}'), "{text:?}");
    assert!(text.contains("gone\u{fffd}next"), "{text:?}");
}

#[test]
fn empty_fields_are_left_out() {
    assert_eq!(fields(&[("A", "1".to_owned()), ("Long", String::new()), ("B", "2".to_owned())]), "A     1\nB     2");
}
