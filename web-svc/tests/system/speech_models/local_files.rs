//! Models from a folder, damaged files and a full disk.

use std::{
    fs,
    os::unix::fs::{FileExt as _, symlink},
    path::Path,
};

use triton_api::rest::transcription::SpeechState;
use triton_testkit::{SmallDisk, WebService, speech_model_dir};

use super::{await_finding, await_state, await_transcription, service, stored_model, upload};

async fn service_with_folder(folder: &Path) -> WebService {
    service(folder.to_str().unwrap(), |program| program).await
}

/// Changes some weights. The engine itself would load the file without a complaint.
fn damage(model: &Path) {
    fs::File::options().write(true).open(model).unwrap().write_all_at(&[0x55; 64], 20_000_000).unwrap();
}

#[tokio::test]
async fn damaged_stored_model_is_reported_and_replaced_before_it_is_used() {
    let mut web = service_with_folder(&speech_model_dir()).await;
    await_state(&web, SpeechState::Ready).await;
    let model = stored_model(&web);
    let checksum = || blake3::hash(&fs::read(&model).unwrap());
    let reports = |web: &WebService| web.process.log().lines().filter(|line| is_report(line)).count();
    let good = checksum();

    damage(&model);
    let id = upload(&web).await;
    await_transcription(&web, id).await;
    assert_eq!((checksum(), reports(&web)), (good, 1));

    damage(&model);
    web.restart().await;
    await_state(&web, SpeechState::Ready).await;
    assert_eq!((checksum(), reports(&web)), (good, 2));
}

fn is_report(line: &str) -> bool {
    line.contains("speech recognition is not ready") && line.contains("is damaged or gone, so it is fetched again")
}

#[tokio::test]
async fn incomplete_and_damaged_folders_are_explained_until_they_are_repaired() {
    let (folder, good) = (tempfile::tempdir().unwrap(), speech_model_dir());
    for name in ["config.json", "preprocessor_config.json", "vocab.json"] {
        symlink(good.join(name), folder.path().join(name)).unwrap();
    }
    let web = service_with_folder(folder.path()).await;
    await_finding(&web, "speech-model-failed", "model.safetensors cannot be read").await;

    let weights = folder.path().join("model.safetensors");
    fs::write(&weights, &fs::read(good.join("model.safetensors")).unwrap()[..1_000_000]).unwrap();
    await_finding(&web, "speech-model-failed", "is damaged or no Whisper model").await;

    fs::remove_file(&weights).unwrap();
    symlink(good.join("model.safetensors"), &weights).unwrap();
    await_state(&web, SpeechState::Ready).await;
    stored_model(&web);
}

#[tokio::test]
async fn model_leaves_the_last_space_of_a_disk_to_videos() {
    // The converted model would fit.
    let Some(disk) = SmallDisk::mount(100) else { return };
    let mut web = service_with_folder(&speech_model_dir()).await;
    await_state(&web, SpeechState::Ready).await;
    let models = web.data_dir().join("models");
    fs::remove_dir_all(&models).unwrap();
    fs::create_dir(disk.data()).unwrap();
    symlink(disk.data(), &models).unwrap();
    web.restart().await;
    await_finding(&web, "speech-model-failed", "MiB more space").await;
    assert_eq!(models.read_dir().unwrap().count(), 0);
}
