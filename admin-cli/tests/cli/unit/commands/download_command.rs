//! Unit tests of `commands::download_command`.

use admin_cli::commands::download_command::names;

#[test]
fn suggested_names_stay_in_the_folder() {
    assert_eq!(names("Übung 1.2.mp4").take(2).collect::<Vec<_>>(), ["Übung 1.2.mp4", "Übung 1.2 (2).mp4"]);
    for (suggested, name) in [("../../.profile", "_.._.profile"), (".bashrc", "bashrc"), ("..", "video"), ("/a", "_a")]
    {
        assert_eq!(names(suggested).next().unwrap(), name);
    }
    assert!(names(&format!("{}.mp4", "🎬".repeat(300))).last().unwrap().len() < 255);
}
