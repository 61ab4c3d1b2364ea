//! Unit tests of `import::files::duration`.

use admin_cli::import::files::duration::{discard, of_matroska_ms, of_mp4_ms};
use proptest::{prelude::*, test_runner::RngSeed};

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn length_is_found_after_any_content_and_not_in_a_cut_file(content: Vec<u8>, seconds in 1..100_000_u32, cut in 1..30_usize) {
        let size = (content.len() as u64 + 16).to_be_bytes();
        let times = [0, 0, 0, 600, seconds * 600].map(u32::to_be_bytes).concat();
        let file = [&b"\0\0\0\x01mdat"[..], &size, &content, b"\0\0\0\x24moov\0\0\0\x1cmvhd", &times].concat();
        prop_assert_eq!(of_mp4_ms(&mut &file[..], discard).unwrap(), u64::from(seconds) * 1000);
        prop_assert!(of_mp4_ms(&mut &file[..file.len() - cut], discard).is_err());
    }

    #[test]
    fn matroska_has_its_length_in_ticks(content: Vec<u8>, seconds in 1..100_000_u32, cut in 1..30_usize) {
        let void = [0xEC, 0x40, u8::try_from(content.len()).unwrap()];
        let ticks = f64::from(seconds * 100).to_be_bytes();
        let (start, info) = (b"\x1A\x45\xDF\xA3\x80\x18\x53\x80\x67\xFF", b"\x15\x49\xA9\x66\x92\x44\x89\x88");
        let file = [&start[..], &void, &content, info, &ticks, b"\x2A\xD7\xB1\x83\x98\x96\x80"].concat();
        prop_assert_eq!(of_matroska_ms(&mut &file[..]).unwrap(), u64::from(seconds) * 1000);
        prop_assert!(of_matroska_ms(&mut &file[..file.len() - cut]).is_err());
    }
}
