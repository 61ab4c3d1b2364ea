//! Creates clips of any length.

use triton_testkit::{clips, content};

/// A real clip that is padded to this length in bytes. The padding is a `free` box, which players skip.
pub(crate) fn clip(len: usize) -> Vec<u8> {
    let dir = tempfile::tempdir().unwrap();
    let mut clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let free = u32::try_from(len - clip.len()).unwrap();
    clip.extend(free.to_be_bytes());
    clip.extend(b"free");
    // Pseudorandom bytes, so that misplaced parts are detected.
    clip.extend_from_slice(&content(1, len - clip.len()));
    clip
}
