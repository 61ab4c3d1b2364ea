//! Files as editors, meeting programs and speech recognisers save them.

use triton_api::rest::caption::CaptionWarningReason;

use super::*;

/// The cues as `start-end settings: text`, in milliseconds.
fn cues_of(webvtt: &str) -> Vec<String> {
    let cue = |block: &str| {
        let mut lines = block.lines().skip_while(|line| !line.contains("-->"));
        let cue_times::Timing { start_ms, end_ms, settings } = cue_times::Timing::parse(lines.next()?).unwrap();
        let times = format!("{start_ms}-{end_ms} {settings}");
        Some(format!("{}: {}", times.trim_end(), lines.collect::<Vec<_>>().join("|")))
    };
    webvtt.split("\n\n").filter_map(cue).collect()
}

/// Also checks that there is no warning, and that a second upload of the result changes nothing.
#[track_caller]
fn assert_cues(file: &str, expected: &[&str]) {
    let Converted { text, warnings, .. } = to_webvtt(file.as_bytes(), None, &english()).unwrap();
    assert_eq!(cues_of(&text), expected, "{file}");
    assert_eq!(warnings, [""; 0], "{file}");
    assert_eq!(convert(&text).unwrap(), text);
}

/// The cues, and the line and the reason of each warning.
fn with_warnings(file: &str, duration_ms: Option<u64>) -> (Vec<String>, Vec<(usize, Option<CaptionWarningReason>)>) {
    let converted = to_webvtt_for_video(file.as_bytes(), None, &english(), duration_ms).unwrap();
    let details = converted.warning_details.iter().map(|warning| (warning.line.unwrap(), warning.reason));
    (cues_of(&converted.text), details.collect())
}

#[test]
fn text_of_webvtt_is_escaped_and_loses_foreign_markup() {
    let file = "WEBVTT\n\n00:01.000 --> 00:02.000\nWenn x<3 & y > 2, gilt A --> B.\n\n\
                00:03.000 --> 00:04.000\n{\\b1}<font color=red>Gr&uuml;&#223;e</font>\\Naus Wien\n";
    let expected = ["1000-2000: Wenn x&lt;3 &amp; y &gt; 2, gilt A --&gt; B.", "3000-4000: Grüße|aus Wien"];
    assert_cues(file, &expected);
}

#[test]
fn captions_keep_their_place_at_the_top() {
    let times = "00:01.000 --> 00:02.000";
    for (file, settings) in [
        (format!("{times}\n{{\\an9\\b1}}Ciao"), " line:0"),
        (format!("{times}\n{{\\a6}}Ciao"), " line:0"),
        (format!("{times}\n{{\\an5}}Ciao"), " line:45%"),
        (format!("{times}\n{{\\an2}}Ciao"), ""),
        (format!("{times}\n{{\\an7\\pos(20,600)}}Ciao"), ""),
        (format!("WEBVTT\n\n{times}\n{{\\an8}}Ciao"), " line:0"),
        (format!("WEBVTT\n\n{times} line:80%\n{{\\an8}}Ciao"), " line:80%"),
    ] {
        assert_cues(&file, &[&format!("1000-2000{settings}: Ciao")]);
    }
    let ass = "[Script Info]\n[V4+ Styles]\nFormat: Name, Alignment\nStyle: Alto,8\n[Events]\n\
               Format: Start, End, Style, Text\nDialogue: 0:00:01.00,0:00:02.00,Alto,uno\n\
               Dialogue: 0:00:03.00,0:00:04.00,Alto,{\\an2}due\nDialogue: 0,0:00:05.00,0:00:06.00,Alto,,0,0,0,,tre, sì";
    assert_cues(ass, &["1000-2000 line:0: uno", "3000-4000: due", "5000-6000 line:0: tre, sì"]);
}

#[test]
fn short_milliseconds_are_read_like_the_other_times_of_the_file() {
    for (first, second, expected) in [
        ("00:00:00,1000 --> 00:00:02,075", "00:00:03,125 --> 00:00:03,1000", ["1000-2075: Hej", "3125-4000: då"]),
        ("00:00:01,1000 --> 00:00:02,0750", "00:00:03,1250 --> 00:00:60,0000", ["1100-2075: Hej", "3125-60000: då"]),
        ("0:0:1.5 --> 0:0:2.75", "0:0:3.125 --> 0:0:4.0", ["1005-2075: Hej", "3125-4000: då"]),
        ("00:00:01,5 --> 00:00:02,75", "00:00:03,120 --> 00:00:04,0", ["1005-2075: Hej", "3120-4000: då"]),
        ("00:00:01.5 --> 00:00:02.75", "00:00:03.125 --> 00:00:04.0", ["1500-2750: Hej", "3125-4000: då"]),
        ("0:00:01.50 --> 0:00:02.70", "0:00:03.10 --> 0:00:04.20", ["1500-2700: Hej", "3100-4200: då"]),
        ("00:00:01,5 --> 00:00:02,750", "00:00:03,120 --> 00:00:04,000", ["1500-2750: Hej", "3120-4000: då"]),
    ] {
        for head in ["", "WEBVTT\n\n"] {
            assert_cues(&format!("{head}{first}\nHej\n\n{second}\ndå\n"), &expected);
        }
    }
}

#[test]
fn invisible_marks_cost_no_caption_and_stay_in_the_text() {
    let file = "\u{202b}1\u{202c}\n\u{202b}00:00:01,000\u{200e} --> 00:00:02,000\u{202c}\n\u{200f}שלום!\n\u{200f}\n\
                \u{200f}2\n\u{2067}00:00:03,000 --> \u{61c}00:00:04,000\u{2069}\nתודה\n";
    for head in ["", "\u{200f}WEBVTT\n\n"] {
        assert_cues(&format!("{head}{file}"), &["1000-2000: \u{200f}שלום!", "3000-4000: תודה"]);
    }
}

#[test]
fn text_beside_the_times_is_shown() {
    for file in [
        "1\n00:00:01,000 --> 00:00:02,000 Nés en 1984\n\n2 00:00:03,000 --> 00:00:04,000 X1:5 X2:9 ...et\naprès\n",
        "1 00:00:01,000 --> 00:00:02,000 Nés en 1984 2 00:00:03,000 --> 00:00:04,000 ...et\naprès",
        "00:00:01,000 --> 00:00:02,000 Nés en 1984 00:00:03,000 --> 00:00:04,000 ...et\naprès",
        "WEBVTT 00:01.000 --> 00:02.000 Nés en 1984\n\n00:03.000 --> 00:04.000 ...et\naprès",
        "\n[00:00:01.000 --> 00:00:02.000]   Nés en 1984\n[00:03.000 --> 00:04.000]  ...et\naprès\n",
    ] {
        assert_cues(file, &["1000-2000: Nés en 1984", "3000-4000: ...et|après"]);
    }
    let file = "WEBVTT\n\n00:01.000 --> 00:02.000 align: start line:0 size: énorme\n";
    assert_cues(file, &["1000-2000 align:start line:0: size: énorme"]);
}

#[test]
fn scrolling_lines_appear_once_but_refrains_stay() {
    let file = "WEBVTT\n\n00:01.000 --> 00:03.000\n\nhoy<00:00:02.000><c> vemos</c>\n\n00:03.000 --> 00:03.010\n\
                hoy vemos\n \n\n00:03.010 --> 00:05.000\nhoy vemos\nlos ríos\n\n00:05.000 --> 00:07.000\nhoy vemos\n\
                los ríos\nde Perú\n\n00:07.000 --> 00:09.000\nlos ríos\nde Perú\ny Chile\n";
    let first = "1000-3010: hoy<00:00:02.000><c> vemos</c>";
    assert_cues(file, &[first, "3010-5000: los ríos", "5000-7000: de Perú", "7000-9000: y Chile"]);
    let song = "00:01.000 --> 00:02.000\nOlé\nOlé\n\n00:02.000 --> 00:03.000\nOlé\nOlé\n\n\
                00:03.000 --> 00:04.000\nOlé\nOlé\n";
    assert_cues(song, &["1000-2000: Olé|Olé", "2000-3000: Olé|Olé", "3000-4000: Olé|Olé"]);
}

#[test]
fn times_of_an_editors_timeline_are_moved_into_the_video() {
    use CaptionWarningReason::{AfterTheEnd, HoursRemoved, LateStart};
    let file = "1\n01:00:02,000 --> 01:00:04,000\nEen\n\n2\n01:40:00,000 --> 01:40:01,000\nTwee\n";
    let moved = ["2000-4000: Een", "2400000-2401000: Twee"];
    let kept = ["3602000-3604000: Een", "6000000-6001000: Twee"];
    for (minutes, cues, warnings) in [
        (Some(45), moved, vec![(2, Some(HoursRemoved))]),
        (Some(70), moved, vec![(2, Some(HoursRemoved))]),
        (Some(10), moved, vec![(2, Some(HoursRemoved)), (6, Some(AfterTheEnd))]),
        (Some(120), kept, vec![]),
        (None, kept, vec![(2, Some(LateStart))]),
    ] {
        let found = with_warnings(file, minutes.map(|minutes| minutes * 60_000));
        assert_eq!(found, (cues.map(str::to_owned).to_vec(), warnings), "{minutes:?}");
    }
    let forced =
        (5..=9).chain([35]).map(|minute| format!("01:{minute:02}:00,000 --> 01:{minute:02}:02,000\n{minute}\n\n"));
    let (cues, warnings) = with_warnings(&forced.collect::<String>(), Some(90 * 60_000));
    assert_eq!((cues[0].as_str(), warnings), ("3900000-3902000: 5", vec![(16, Some(AfterTheEnd))]), "only one is late");
    let broadcast = "WEBVTT\n\n10:00:01.000 --> 10:00:03.000\nEen<10:00:02.000> twee\n";
    assert_eq!(with_warnings(broadcast, Some(9000)).0, ["1000-3000: Een twee"]);
}

#[test]
fn sbv_is_accepted() {
    let file = "0:00:01.000,0:00:02.500\n>> Dzień dobry,\nkochani\n\n1:02:03.000,1:02:04.000\n3[br]2\n";
    assert_cues(file, &["1000-2500: &gt;&gt; Dzień dobry,|kochani", "3723000-3724000: 3|2"]);
}

#[test]
fn transcript_of_premiere_is_accepted() {
    let file = "00:00:01:00 - 00:00:02:20\nSprecher 1\nGuten Tag.\n\n00:00:03:05 - 00:00:04:00\nDanke.\n";
    assert_cues(file, &["1000-2800: Sprecher 1|Guten Tag.", "3200-4000: Danke."]);
    assert_cues("00;00;01;15 - 00;00;02;00\nJa.\n", &["1500-2000: Ja."]);
    assert_cues("00:00:01:25 - 00:00:02:49\nJa.\n", &["1500-2980: Ja."]);
}

#[test]
fn lrc_is_accepted() {
    let file = "[ti:さくら]\n[offset:+500]\n[00:01.50][00:09.50]さくら\n[00:04.50]<00:04.50>やよいの<00:05.50>空は\n\
                [00:06.50]\n[61:00.50]おわり\n";
    let expected = ["1000-4000: さくら", "4000-6000: やよいの空は", "9000-16000: さくら", "3660000-3667000: おわり"];
    assert_cues(file, &expected);
    let repeats = format!("[00:01.00]a\n{}{}", "[00:02.00]".repeat(3000), "b".repeat(3000));
    assert_eq!(with_warnings(&repeats, None).1, [(2, None)]);
}

#[test]
fn ttml_is_accepted() {
    let file = r#"<?xml version="1.0"?><!-- Olá -->
        <tt:tt xmlns:tt="http://www.w3.org/ns/ttml" ttp:frameRate="25" ttp:tickRate="10000000">
        <tt:head><ttm:title>Título</ttm:title><tt:style xml:id="it" tts:fontStyle="italic"/>
          <tt:region xml:id="cima" tts:origin="10% 5%" tts:displayAlign="before"/>
          <tt:region xml:id="baixo" tts:origin="10% 80%" tts:displayAlign="before"/></tt:head>
        <tt:body region="baixo"><tt:div>
          <tt:p begin="00:00:01:05" end="00:00:02.500" region="cima">Bom
             dia,<tt:br/> <tt:span style="it">P&amp;D &#233; aqui</tt:span></tt:p>
          <tt:p begin="30000000t" dur="700ms">1 < 2 & <![CDATA[três]]></tt:p></tt:div>
          <tt:div begin="1m"><tt:p><tt:span begin="1.1s" end="2s">Até</tt:span> <tt:span begin="2s" end="75f">já</tt:span>
        </tt:p></tt:div></tt:body></tt:tt>"#;
    let first = "1200-2500 line:0: Bom dia,|<i>P&amp;D é aqui</i>";
    assert_cues(file, &[first, "3000-3700: 1 &lt; 2 &amp; três", "61100-63000: Até já"]);
}

#[test]
fn damaged_ttml_keeps_its_first_captions() {
    let file = "<tt><body>\n<p begin='1s' end='2s'>um</p>\n<p begin='logo' end='3s'>dois</p>\ntrês\n\
                <p begin='4s' end='5s'>quatro</b>\n<p begin='6s' end='7s'>cinco</p></body></tt>";
    let (cues, warnings) = with_warnings(file, None);
    assert_eq!(cues, ["1000-2000: um", "4000-5000: quatro"]);
    assert_eq!(warnings, [(3, None), (4, None), (5, Some(CaptionWarningReason::RestOmitted))]);
}

#[test]
fn numbers_and_times_may_have_the_digits_of_any_keyboard() {
    let file = "۱\n۰۰:۰۰:۰۱,۰۰۰ --> ۰۰:۰۰:۰۲,۰۰۰\nدرس ۳\n\n２\n00:00:03,000 --> 00:00:04,000\n四\n";
    assert_cues(file, &["1000-2000: درس ۳", "3000-4000: 四"]);
}
