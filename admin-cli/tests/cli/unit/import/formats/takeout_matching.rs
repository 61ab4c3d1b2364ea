//! Unit tests of `import::formats::takeout::matching`.

use admin_cli::import::formats::takeout::matching::{Match, Titles, exact};
use proptest::{prelude::*, test_runner::RngSeed};

/// Rows and files have a name and a length in milliseconds.
fn assign(rows: &[(&str, u64)], files: &[(&str, u64)]) -> Vec<Match> {
    let stems: Vec<&str> = files.iter().map(|(stem, _)| *stem).collect();
    Titles::new(rows.iter().map(|(title, _)| *title))
        .assign(&stems, |file, row| Some(files[file].1.abs_diff(rows[row].1)))
}

#[test]
fn changed_and_cut_names_find_their_titles() {
    let long = "A very long title about the light reactions of photosynthesis";
    let rows =
        [("Who's there? A/B", 0), ("Café", 0), (long, 0), ("Part 1.1", 0), ("Part 11", 0), ("Act (2)", 0), ("🎬", 0)];
    let files = ["Who_s there_ A_B", "Cafe\u{301}", &long[..40], "Part 1.1", "Part 11", "Act (2)", "🎬"];
    assert_eq!(assign(&rows, &files.map(|stem| (stem, 0))), [0, 1, 2, 3, 4, 5, 6].map(Match::One));
    assert_eq!(assign(&rows, &[("A very", 0), ("___", 0)]), [Match::None, Match::None]);
}

#[test]
fn equal_titles_are_told_apart_by_length_or_not_at_all() {
    let files = [("Intro", 9_020), ("Intro(1)", 4_980)];
    assert_eq!(assign(&[("Intro", 5_000), ("Intro", 9_000)], &files), [Match::One(1), Match::One(0)]);
    assert_eq!(assign(&[("Intro", 5_000)], &files), [Match::None, Match::One(0)]);
    let tied = assign(&[("Intro", 5_000), ("Intro", 5_000)], &[("Intro", 5_010), ("Intro(1)", 5_200)]);
    assert_eq!(tied, [Match::Tie(vec![0, 1]), Match::Tie(vec![0, 1])]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn no_file_gets_the_row_of_another(videos in prop::collection::vec(("[ab?:]{1,2}", 1..5_u64, 0..200_u64), 1..8)) {
        let rows: Vec<(&str, u64)> = videos.iter().map(|(title, seconds, _)| (title.as_str(), seconds * 1000)).collect();
        let names: Vec<String> = rows.iter().enumerate().map(|(n, (title, _))| format!("{}({n})", exact(title))).collect();
        let files: Vec<(&str, u64)> = names.iter().zip(&videos).map(|(name, (_, s, ms))| (name.as_str(), s * 1000 + ms)).collect();
        for (file, found) in assign(&rows, &files).into_iter().enumerate() {
            prop_assert!(found == Match::One(file) || matches!(&found, Match::Tie(rows) if rows.contains(&file)), "{found:?}");
        }
    }
}
