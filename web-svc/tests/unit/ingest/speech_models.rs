//! Unit tests of `ingest::speech::models`.

use web_svc::ingest::speech::models::ModelChoice;

fn chosen(text: &str, processors: usize, memory_gib: u64) -> Option<String> {
    text.parse::<ModelChoice>().unwrap().model(processors, memory_gib << 30).map(|model| model.name())
}

#[test]
fn auto_takes_small_only_with_enough_processors_and_memory() {
    let models = [(8, 8), (7, 64), (32, 4)].map(|(processors, gib)| chosen("auto", processors, gib).unwrap());
    assert_eq!(models, ["small", "base", "base"]);
    assert_eq!(chosen("", 2, 2).unwrap(), "base");
}

#[test]
fn names_and_folders_apply_on_any_machine() {
    for text in ["tiny", "base", "small", "parakeet", "./off", "/not/mounted/yet", "src"] {
        assert_eq!(chosen(text, 1, 1).unwrap(), text);
    }
    assert_eq!(chosen("off", 64, 64), None);
    assert!("medium".parse::<ModelChoice>().unwrap_err().to_string().contains("./medium"));
}
