mod every_word;
mod saved_files;

use std::fmt::Write as _;

use proptest::{prelude::*, test_runner::RngSeed};
use triton_api::rest::caption::CaptionWarningKind;

use super::*;

fn english() -> Language {
    "en".parse().unwrap()
}

fn convert(file: &str) -> Result<String, CaptionError> {
    to_webvtt(file.as_bytes(), None, &english()).map(|converted| converted.text)
}

#[test]
fn subrip_becomes_webvtt() {
    let subrip = "\u{feff}1\r\n00:00:01,000 --> 00:00:02,500\r\n<i>Hello</i>\r\n{\\an8}Tom & Jerry\r\n\r\n2\r\n\
                  00:00:03,000 --> 00:00:04,000 X1:10 X2:20\r\nÄrger\r\n";
    let webvtt = "WEBVTT\n\n00:00:01.000 --> 00:00:02.500 line:0\n<i>Hello</i>\nTom &amp; Jerry\n\n\
                  00:00:03.000 --> 00:00:04.000\nÄrger\n";
    assert_eq!(convert(subrip).unwrap(), webvtt);
}

#[test]
fn irregular_subrip_is_accepted() {
    // Missing numbers, an empty line inside a text, none between cues, cues out of order, and one that shows nothing.
    let irregular = "00:00:05,000 --> 00:00:06,000\nlater\n\nstill later\n3\n00:00:01,000 --> 00:00:02,000\nfirst\n\n\
                  00:00:03,000 --> 00:00:03,000\nnever\n\n7\n00:00:07,000 --> 00:00:08,000\n\n\n9\n\
                  00:00:09,000 --> 00:00:10,000\n1984\n\n\n";
    assert_eq!(
        convert(irregular).unwrap(),
        "WEBVTT\n\n00:00:01.000 --> 00:00:02.000\nfirst\n\n00:00:05.000 --> 00:00:06.000\nlater\nstill later\n\n\
         00:00:09.000 --> 00:00:10.000\n1984\n"
    );
}

#[test]
fn joined_files_show_neither_numbers_nor_headers_of_the_next_one() {
    const JOINED: &str = "WEBVTT\n\n00:00:01.000 --> 00:00:02.000\nHello\n\n00:00:03.000 --> 00:00:04.000\nWorld\n";
    let first = "1\n00:00:01,000 --> 00:00:02,000\nHello";
    let second = "1\n00:00:03,000 --> 00:00:04,000\nWorld\n";
    for between in ["\n\n\u{feff}", "\n\u{feff}", "\u{feff}", "\n"] {
        assert_eq!(convert(&format!("\u{feff}{first}{between}{second}")).unwrap(), JOINED, "{between:?}");
    }
    let first = "WEBVTT\n\n00:01.000 --> 00:02.000\nHello";
    let second = "WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:900000,LOCAL:00:00:00.000\n\n00:03.000 --> 00:04.000\nWorld\n";
    for between in ["\n\n\u{feff}", "\u{feff}", "\n\n", "\n"] {
        let joined = format!("{first}{between}{second}");
        let Converted { text, warnings, .. } = to_webvtt(joined.as_bytes(), None, &english()).unwrap();
        assert_eq!((text.as_str(), warnings), (JOINED, vec![]), "{between:?}");
    }
}

#[test]
fn translated_files_are_accepted() {
    let translated =
        "1\n00: 00: 01,000 -> 00: 00: 02,000\n<i> Hallo </ i>\n\n2\n00: 00: 03,000 - > 00: 00: 04,000\nWelt\n";
    let expected = "WEBVTT\n\n00:00:01.000 --> 00:00:02.000\n<i> Hallo </i>\n\n00:00:03.000 --> 00:00:04.000\nWelt\n";
    assert_eq!(convert(translated).unwrap(), expected);
    let webvtt = "WEBVTT\n\n00: 01.000 -> 00: 02.000 line:0\nHallo\n";
    assert_eq!(convert(webvtt).unwrap(), "WEBVTT\n\n00:00:01.000 --> 00:00:02.000 line:0\nHallo\n");
}

#[test]
fn webvtt_is_kept_except_for_its_timestamp_map() {
    let file = "WEBVTT - a title\r\nX-TIMESTAMP-MAP=MPEGTS:900000,LOCAL:00:00:00.000\r\n\r\nSTYLE\n::cue { color: red }\n\n\
                NOTE\nby hand\n\n\nintro\n00:01.000 --> 01:00:02,000 line:0 align:start\n<v Ann>a &amp; b</v>\n";
    let kept = "WEBVTT - a title\n\nSTYLE\n::cue { color: red }\n\nNOTE\nby hand\n\nintro\n\
                00:00:01.000 --> 01:00:02.000 line:0 align:start\n<v Ann>a &amp; b</v>\n";
    assert_eq!(convert(file).unwrap(), kept);
    let close = "WEBVTT\n00:01.000 --> 00:02.000\nright behind the head";
    assert!(convert(close).unwrap().ends_with("\n\n00:00:01.000 --> 00:00:02.000\nright behind the head\n"));
}

#[test]
fn irregular_webvtt_is_accepted() {
    let usual =
        "WEBVTT\n\n1\n00:00:01.000 --> 00:00:02.000\n<v Ann>Hello</v>\n\n2\n00:00:03.000 --> 00:00:04.000 line:0\nb\n";
    for (file, change) in [
        (usual.replace("WEBVTT", "webvtt"), "lower case"),
        (format!("\n \n{usual}"), "empty lines before the signature"),
        (format!("\u{feff}\u{feff}{usual}"), "two byte order marks"),
        (usual.replace("\n\n2\n", "\n \n2 \n"), "spaces in an empty line"),
        (format!("{usual}\n\t\n"), "a tab in the last line"),
        (usual.replace('\n', "\n\n"), "doubled line ends"),
        (usual.replace("-->", "→"), "another arrow"),
        (usual.replace("-->", "--&gt;"), "an escaped arrow"),
    ] {
        let Converted { text, warnings, .. } = to_webvtt(file.as_bytes(), None, &english()).unwrap();
        assert_eq!((text.replace("2 \n", "2\n"), warnings), (usual.to_owned(), vec![]), "{change}");
    }
    let title = convert(&usual.replace("WEBVTT", "WEBVTT: Lesson 3")).unwrap();
    assert_eq!(title, usual.replace("WEBVTT", "WEBVTT : Lesson 3"));
    let arrow_in_text = usual.replace("b\n", "The bus goes\n12:10 -> 12:30\n");
    assert_eq!(convert(&arrow_in_text).unwrap(), arrow_in_text.replace(" -> ", " -&gt; "));
}

#[test]
fn unreadable_captions_are_skipped_with_a_warning_that_names_the_line() {
    const CUE: &str = "00:00:01.000 --> 00:00:02.000\na\n";
    let doubled_line_ends = "WEBVTT\n\n00:01.000 --> 00:02.000\na\n\nlost text\n".replace('\n', "\n\n");
    for (file, line, kept) in [
        ("1\n00:00:01,000 --> 00:00:02,000\na\n\n2\n00:00:03,000 --> 00:00:7x,000\nb\n", 6, CUE),
        (
            "1\n00:00:01,000 --> 00:00:02,000\na\n\n2\nsome time later\nb\n\n3\n00:00:05,000 --> 00:00:04,000\nc\n",
            6,
            CUE,
        ),
        ("A film\n1\n00:00:01,000 --> 00:00:02,000\na\n", 1, CUE),
        ("WEBVTT\n\n00:01.000 --> 00:02.000\na\n\nlost text\n", 6, CUE),
        (&doubled_line_ends, 11, CUE),
        ("WEBVTT\n\n\n\nid\n0:1 --> 2\nb\n\n00:01.000 --> 00:02.000\na\n", 6, CUE),
    ] {
        let Converted { text, warnings, warning_details } = to_webvtt(file.as_bytes(), None, &english()).unwrap();
        assert_eq!(text, format!("WEBVTT\n\n{kept}"), "{file}");
        assert!(warnings[0].starts_with(&format!("Line {line} ")), "{file}: {warnings:?}");
        let expected = CaptionWarning { kind: CaptionWarningKind::LineOmitted, line: Some(line), reason: None };
        assert_eq!(warning_details[0], expected);
    }
    let close = "WEBVTT\n\n1\n00:01.000 --> 00:02.000\na\n2\n00:03.000 --> 00:04.000\nb\n";
    assert_eq!(convert(close).unwrap().matches("\n\n").count(), 2, "a line with times begins a caption");

    let bad = "1\n00:00:01,000 --> 0:0:x\na\n\n";
    let many = format!("{}1\n00:00:01,000 --> 00:00:02,000\na\n", bad.repeat(500));
    let Converted { warnings, warning_details, .. } = to_webvtt(many.as_bytes(), None, &english()).unwrap();
    assert_eq!((warnings.len(), warning_details.len()), (11, 11));
    assert_eq!(warning_details[10].kind, CaptionWarningKind::More);
}

#[test]
fn file_without_captions_is_refused_with_a_reason() {
    for (file, word) in [
        ("1\n00:00:03,000 --> 00:00:02,000\na\n", "Line 2: "),
        ("WEBVTT\n\n0:1 --> 2\na\n", "Line 3: "),
        ("", "empty"),
        ("\u{feff} \n", "empty"),
        ("WEBVTT\n\nNOTE nothing\n", "no captions"),
        ("Dear mother,\nI am well.\n", "no captions"),
        ("1\n2\n3\n", "no captions"),
        ("[Script Info]\nTitle: x\n", "ASS"),
        ("<?xml version=\"1.0\"?><tt/>", "no captions"),
        ("<?xml version=\"1.0\"?><xmeml/>", "not TTML. Export"),
        ("<tt>\n<body></div>", "Line 2: the XML is damaged"),
        ("{1}{25}Hello", "MicroDVD"),
        ("PK\u{3}\u{4}\0\0", "not text"),
    ] {
        let error = convert(file).unwrap_err().to_string();
        assert!(error.contains(word), "{file:?}: {error}");
    }
}

#[test]
fn cue_numbers_are_removed_if_line_ends_are_doubled() {
    let plain = "1\n00:00:01,000 --> 00:00:02,000\nHello\n\n2\n00:00:03,000 --> 00:00:04,000\n1984\n\n\
                 7\n00:00:05,000 --> 00:00:06,000\nWorld\n";
    let expected = "WEBVTT\n\n00:00:01.000 --> 00:00:02.000\nHello\n\n00:00:03.000 --> 00:00:04.000\n1984\n\n\
                    00:00:05.000 --> 00:00:06.000\nWorld\n";
    for line_end in ["\n", "\r\n", "\r\r\n", "\n\n", "\r\n\r\n"] {
        assert_eq!(convert(&plain.replace('\n', line_end)).unwrap(), expected, "{line_end:?}");
    }
    // A single stray empty line in a correct file, and a text that is a number in a file without numbers.
    assert_eq!(convert(&plain.replace("\n\n2\n", "\n\n2\n\n")).unwrap(), expected);
    let unnumbered = "00:00:01,000 --> 00:00:02,000\n42\n\n00:00:03,000 --> 00:00:04,000\nb\n";
    assert!(convert(unnumbered).unwrap().contains("\n42\n"));
    assert_eq!(convert(&plain.replace("1\n0", "1.\n0").replace("\n2\n", "\n2.\n")).unwrap(), expected);
}

#[test]
fn encoding_is_taken_from_the_byte_order_mark_or_the_sender() {
    let subrip = "1\n00:00:01,000 --> 00:00:02,000\nÄrger für 5 €\n";
    let expected = convert(subrip).unwrap();
    let read = |file: &[u8], charset| to_webvtt(file, charset, &english()).map(|converted| converted.text);
    let utf16 = |mark: u16, bytes: fn(u16) -> [u8; 2]| {
        std::iter::once(mark).chain(subrip.encode_utf16()).flat_map(bytes).collect::<Vec<u8>>()
    };
    assert_eq!(read(&utf16(0xfeff, u16::to_le_bytes), None).unwrap(), expected);
    assert_eq!(read(&utf16(0xfeff, u16::to_be_bytes), Some("utf-8")).unwrap(), expected);
    let (legacy, _, _) = encoding_rs::WINDOWS_1252.encode(subrip);
    assert_eq!(read(&legacy, Some("Windows-1252")).unwrap(), expected);
    let unknown = read(&legacy, Some("shift_jis\u{7}"));
    assert!(matches!(unknown, Err(CaptionError::UnknownCharset(name)) if !name.contains('\u{7}')));
    assert_eq!(read(&utf16(0x31, u16::to_le_bytes), None), Err(CaptionError::Binary));
}

#[test]
fn older_encodings_are_detected_with_a_warning() {
    use encoding_rs::{
        BIG5, EUC_KR, GBK, SHIFT_JIS, WINDOWS_874, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252, WINDOWS_1253,
        WINDOWS_1254, WINDOWS_1255, WINDOWS_1256, WINDOWS_1258,
    };
    for (encoding, language, text) in [
        (WINDOWS_1250, "pl", "Już myślałem, że nie żyjesz. Gdzie są źródła?"),
        (WINDOWS_1250, "cs", "Příliš žluťoučký kůň úpěl ďábelské ódy."),
        (WINDOWS_1250, "hu", "Őszintén szólva, fűtött ház kellene."),
        (WINDOWS_1251, "ru", "Привет! Как дела?"),
        (WINDOWS_1251, "uk", "Що ти тут робиш? Їдьмо!"),
        (WINDOWS_1252, "de", "Ärger für 5 € – schön!"),
        (WINDOWS_1252, "fr", "Ça va très bien, où êtes-vous ?"),
        (WINDOWS_1253, "el", "Άντε, τι κάνεις; Όλα καλά;"),
        (WINDOWS_1254, "tr", "Şimdi nereye gidiyoruz? Işığı kapat, değil mi?"),
        (WINDOWS_1255, "he", "שלום, מה שלומך?"),
        (WINDOWS_1256, "ar", "مرحبا، كيف حالك؟"),
        (WINDOWS_1258, "vi", "Tôi không bi\u{ea}\u{301}t đâu."),
        (WINDOWS_874, "th", "สวัสดีครับ คุณสบายดีไหม"),
        (SHIFT_JIS, "ja", "おはようございます。元気ですか？"),
        (GBK, "zh", "你好，你在哪里？"),
        (BIG5, "zh-Hant", "你好，你在哪裡？"),
        (EUC_KR, "ko", "안녕하세요? 어디 가세요?"),
    ] {
        let subrip = format!("1\n00:00:01,000 --> 00:00:02,000\n{text}\n");
        let (file, _, has_unmappable) = encoding.encode(&subrip);
        assert!(!has_unmappable, "{text}");
        let converted = to_webvtt(&file, None, &language.parse().unwrap()).unwrap();
        assert!(converted.text.contains(text), "{language} {}: {}", encoding.name(), converted.text);
        assert!(converted.warnings[0].contains("was read as"), "{:?}", converted.warnings);
    }
    let mut damaged = format!("1\n00:00:01,000 --> 00:00:02,000\n{}\n", "ünï ".repeat(20)).into_bytes();
    let last = damaged.iter().rposition(|byte| *byte == 0xaf).unwrap();
    damaged.remove(last);
    let converted = to_webvtt(&damaged, None, &english()).unwrap();
    assert!(converted.text.contains("ünï ün\u{fffd}") && converted.warnings[0].contains("damaged"), "{converted:?}");
}

#[test]
fn track_is_shifted_to_the_start_of_the_video_and_cut_at_its_end() {
    let track = b"1\n00:59:59,000 --> 00:59:59,900\nbefore\n\n2\n00:59:59,000 --> 01:00:01,000\nacross\n\n\
        3\n01:00:02,000 --> 01:00:09,000\nto the end\n\n4\n01:00:05,000 --> 01:00:06,000\nbehind\n";
    assert_eq!(
        convert_track(track, &Language::undetermined(), 3_600_000, 5000).unwrap(),
        "WEBVTT\n\n00:00:00.000 --> 00:00:01.000\nacross\n\n00:00:02.000 --> 00:00:05.000\nto the end\n"
    );
    assert_eq!(convert_track(b"", &Language::undetermined(), 0, 5000), None);
}

#[test]
fn text_without_an_end_lasts_until_the_next_one_or_for_seven_seconds() {
    let track = b"1\n00:00:01,000 --> 00:00:01,000\na\n\n2\n00:00:02,500 --> 00:00:02,500\nb\n\n\
        3\n00:00:20,000 --> 00:00:20,000\nc\n";
    assert_eq!(
        convert_track(track, &Language::undetermined(), 0, 60_000).unwrap(),
        "WEBVTT\n\n00:00:01.000 --> 00:00:02.500\na\n\n00:00:02.500 --> 00:00:09.500\nb\n\n\
         00:00:20.000 --> 00:00:27.000\nc\n"
    );
}

#[test]
fn position_of_a_drone_is_not_shown() {
    let convert_twice = |text: &str| {
        let cue = |second: u8| format!("{second}\n00:00:0{second},000 --> 00:00:0{second},900\n{text}\n\n");
        convert_track([cue(1), cue(2)].concat().as_bytes(), &Language::undetermined(), 0, 5000)
    };
    for log in [
        "F/2.8, SS 390.62, ISO 100, EV 0, DZOOM 1.000, GPS (8.5391, 47.3686, 18), D 49.10m, H 20.00m",
        "<font size=\"28\">FrameCnt: 1, DiffTime: 33ms\n[iso: 100] [latitude: 47.368600] [longitude: 8.539100]</font>",
    ] {
        assert_eq!(convert_twice(log), None, "{log}");
    }
    assert!(convert_twice("My GPS is broken.").is_some());
}

/// An independent parser. Returns the times and the visible text of every cue.
fn parsed_cues(webvtt: &str) -> Vec<(String, String)> {
    let cues = webvtt.split("\n\n").skip(1);
    cues.map(|cue| {
        let (times, text) = cue.split_once('\n').unwrap();
        let text = text.trim_end_matches('\n');
        (times.to_owned(), text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&"))
    })
    .collect()
}

fn clock(ms: u64, point: char) -> String {
    format!("{:02}:{:02}:{:02}{point}{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1000 % 60, ms % 1000)
}

/// Text without anything that looks like a tag or an entity.
const TEXT: &str = "x([a-zA-ZäßЖ字 ,.!?-]{0,8}( & | < | > |&& |<3 )){0,4}[a-z]{1,3}";

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]

    #[test]
    fn text_and_times_survive_the_conversion(
        cues in proptest::collection::vec((0_u64..9_000_000, 1_u64..100_000, TEXT), 1..20),
        numbered: bool, line_end in prop_oneof![Just("\n"), Just("\r\n"), Just("\r")],
    ) {
        let mut subrip = String::new();
        for (number, (start_ms, duration_ms, text)) in cues.iter().enumerate() {
            if numbered {
                write!(subrip, "{}{line_end}", number + 1).unwrap();
            }
            let times = format!("{} --> {}", clock(*start_ms, ','), clock(start_ms + duration_ms, ','));
            write!(subrip, "{times}{line_end}{text}{line_end}{line_end}").unwrap();
        }
        let mut expected = cues;
        expected.sort_by_key(|cue| cue.0);
        let expected: Vec<_> = expected.iter().map(|(start_ms, duration_ms, text)| {
            (format!("{} --> {}", clock(*start_ms, '.'), clock(start_ms + duration_ms, '.')), text.clone())
        }).collect();
        let webvtt = convert(&subrip).unwrap();
        prop_assert!(!webvtt.contains('<'), "unescaped text: {}", webvtt);
        prop_assert_eq!(parsed_cues(&webvtt), expected);
    }

    #[test]
    fn output_is_webvtt_that_converts_to_itself(
        file in "(WEBVTT\n\n|1\n|)(\\PC{0,10}|00:0[0-9]:[0-9]{1,2}[,.]000 --> 00:09:10.000|\n|-->|[0-9]|<[a-z/ ]{1,5}>|&[a-z]{2,4};|\\{\\\\an8\\}| ){0,40}",
    ) {
        if let Ok(webvtt) = convert(&file) {
            prop_assert!(webvtt.starts_with("WEBVTT") && webvtt.contains(" --> "), "{}", webvtt);
            prop_assert_eq!(convert(&webvtt).unwrap(), webvtt);
        }
    }

    #[test]
    fn arbitrary_bytes_never_panic(
        file in proptest::collection::vec(any::<u8>(), 0..300), charset in "utf-16le|big5|x|latin1",
    ) {
        drop((to_webvtt(&file, None, &english()), to_webvtt(&file, Some(&charset), &english())));
        drop(convert_track(&file, &Language::undetermined(), 500, 1000));
    }
}
