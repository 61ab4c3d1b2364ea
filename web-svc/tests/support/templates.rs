//! Data that the real service makes once after each build, and that many tests copy.

use std::{
    fs::{self, File},
    path::Path,
};

use triton_testkit::clips;

/// The first test after each build makes the template, while others wait for it.
pub(super) async fn cached<F: Future<Output = String>>(name: &str, make: impl FnOnce() -> F) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let lock = File::create(path.with_extension("lock")).unwrap();
    let _lock = tokio::task::spawn_blocking(move || lock.lock().map(|()| lock)).await.unwrap().unwrap();
    let changed_at = |file: &Path| file.metadata().and_then(|file| file.modified()).ok();
    if changed_at(&path) < changed_at(&std::env::current_exe().unwrap()).max(changed_at(&clips::installed("ffmpeg"))) {
        let draft = path.with_extension("draft");
        fs::write(&draft, Box::pin(make()).await).unwrap();
        fs::rename(draft, &path).unwrap();
    }
    fs::read_to_string(path).unwrap()
}
