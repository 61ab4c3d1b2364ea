//! Google Takeouts, each in two archives.

use reqwest::Method;
use serde_json::json;

use super::shell::{Shell, assert_fields, assert_remark, entry, id, new_videos, texts};

const LONG: &str = "A very long title about the light reactions of photosynthesis";
const CHANNEL: &str = "UCaaaaaaaaaaaaaaaaaaaaaa";

/// The translated parts of a Takeout.
struct Words {
    product: &'static str,
    /// The folders of the tables and of the videos, and the ending of a playlist's file.
    names: [&'static str; 4],
    video_header: &'static str,
    playlist_header: &'static str,
    entry_header: &'static str,
    /// Public, unlisted and private.
    privacy: [&'static str; 3],
    state: &'static str,
}

const ENGLISH: Words = Words {
    product: "YouTube and YouTube Music",
    names: ["video metadata", "playlists", "videos", "videos"],
    video_header: "Video ID,Approx Duration (ms),Video Audio Language,Video Category,Video Description (Original),Channel ID,\
                   Tag 1,Video Title (Original),Privacy,Video State,Video Create Timestamp,Video Publish Timestamp",
    playlist_header: "Playlist ID,Add new videos to top,Playlist Title (Original),Playlist Create Timestamp,Playlist Visibility",
    entry_header: "Video ID,Playlist Video Creation Timestamp",
    privacy: ["Public", "Unlisted", "Private"],
    state: "Processed",
};

const GERMAN: Words = Words {
    product: "YouTube und YouTube Music",
    names: ["Video-Metadaten", "Playlists", "Videos", "Videos"],
    video_header: "\u{feff}Video\u{2011}ID,Ungefähre Dauer (ms),Audiosprache des Videos,Videokategorie,\
                   Videobeschreibung (Original),Kanal-ID,Tag: 1,Videotitel (Original),Datenschutz,Videostatus,\
                   Zeitstempel bei Videoerstellung,Zeitstempel bei Videoveröffentlichung",
    playlist_header: "Playlist-ID,Neue Videos oben,Playlist-Titel (Original),Zeitstempel,Playlist-Sichtbarkeit",
    entry_header: "Video-ID,Zeitstempel",
    privacy: ["Öffentlich", "Nicht gelistet", "Privat"],
    state: "Verarbeitet",
};

/// The import knows none of these words.
const INVENTED: Words = Words {
    product: "YouTube zo YouTube Music",
    names: ["mula", "rembo", "filo", "filoj"],
    video_header: "Ki,Tempa (ms),Lingo,Sorto,Rakonto (Pra),Kano,Marko 1,Nomo (Pra),Kaŝo,Stato,Kreo,Eldono",
    playlist_header: "Ki,Supre,Nomo (Pra),Kreo,Kaŝo",
    entry_header: "Ki,Kreo",
    privacy: ["Malferma", "Duonkaŝita", "Kaŝita"],
    state: "Preta",
};

/// Writes the archive with the tables, and the one with the videos.
fn write(shell: &Shell, words: &Words) -> [String; 2] {
    let Words {
        product, names: [tables, playlists, videos, ending], privacy: [public, unlisted, private], state, ..
    } = words;
    let row = |n: u32, seconds: u32, description: &str, title: &str, privacy: &str| {
        let created = format!("2024-03-0{n}T09:30:00.123456789+00:00");
        format!(
            "video-id-0{n},{seconds}000,en,People,{description},{CHANNEL},\"cells, {n}\",{title},{privacy},{state},{created},\r\n"
        )
    };
    let rows = [
        row(1, 1, "\"First line.\nSecond, \"\"quoted\"\"\"", "What's a cell? 1/2", public),
        row(2, 1, "", "Café", unlisted),
        row(3, 1, "short", "Intro", public),
        row(4, 3, "long", "Intro", private),
        row(5, 1, "", LONG, "Members only"),
        row(6, 1, "", "Lost", public),
    ];
    let time = "2024-04-01T00:00:00+00:00";
    let entries = |ids: &[u32]| {
        ids.iter().fold(format!("{}\n", words.entry_header), |text, n| format!("{text}video-id-0{n} ,{time}\n"))
    };
    let lists = format!(
        "{}\nPLaaaaaaaaaaaaaaaa,False,Course: 1,{time},{public}\nPLbbbbbbbbbbbbbbbb,False,Drafts,{time},{private}\n",
        words.playlist_header
    );
    let file =
        |folder: &str, name: &str, content: Vec<u8>| entry(format!("Takeout/{product}/{folder}/{name}"), content);
    let first = [
        file(tables, "videos.csv", format!("{}\r\n{}\r\n", words.video_header, rows[..4].concat()).into()),
        file(tables, "videos(1).csv", format!("{}\n{}", words.video_header, rows[4..].concat()).into()),
        file(tables, "texts.csv", format!("a,b,c 1,d\nvideo-id-03,{time},Intro,{time}\n").into()),
        file(playlists, "playlists.csv", lists.into()),
        file(playlists, &format!("Course_ 1-{ending}.csv"), entries(&[3, 4, 9, 2, 1]).into()),
        file(playlists, &format!("Drafts-{ending}.csv"), entries(&[5, 4]).replace('\n', ",more\n").into()),
    ];
    let clips = [("What_s a cell_ 1_2", 1), ("Cafe\u{301}", 1), ("Intro", 3), ("Intro(1)", 1), (&LONG[..47], 1)];
    let second = clips.map(|(name, seconds)| file(videos, &format!("{name}.mp4"), shell.clip(seconds)));
    [shell.zip("takeout-001.zip", &first), shell.zip("takeout-002.zip", &second)]
}

async fn imports_once(words: &Words) {
    let mut shell = Shell::start().await;
    let people = shell.sign_in().await;
    let [tables, videos] = write(&shell, words);
    let preview = shell.run(&["import", &videos, &tables, "--dry-run"], 0);
    assert!(preview.contains("Would upload 5 videos") && preview.contains("Course: 1"), "{preview}");
    assert!(shell.videos().await.is_empty() && shell.collections().await.is_empty());

    let report = shell.json(&["import", &videos, &tables, "--visibility", "public"], 0);
    assert_remark(&report, "Lost", "its file is missing");
    assert_remark(&report, "Course: 1: 1 video", "does not contain");
    assert_remark(&report, &LONG[..47], "privacy is not known");
    let imported = shell.videos().await;
    assert_eq!(texts(&imported, "title"), [LONG, "Café", "Intro", "Intro", "What's a cell? 1/2"]);
    let (course, titles) = shell.collection("Course: 1").await;
    assert_eq!(
        (titles.join("|").as_str(), &course["visibility"]),
        ("Intro|Intro|Café|What's a cell? 1/2", &json!("public"))
    );
    let (drafts, titles) = shell.collection("Drafts").await;
    assert_eq!((titles, &drafts["visibility"]), (vec![LONG.to_owned(), "Intro".to_owned()], &json!("private")));
    let described = |text: &str| imported.iter().find(|video| video["description"] == text).unwrap();
    let cell = described("First line.\nSecond, \"quoted\"");
    assert_fields(cell, &json!({"visibility": "public", "tags": ["cells, 1"], "collection": course["id"]}));
    assert!(cell["recorded_at"].as_str().unwrap().starts_with("2024-03-01T09:30:00"));
    assert_fields(&imported[0], &json!({"visibility": "private"}));
    assert_fields(&imported[1], &json!({"visibility": "unlisted", "collection": null}));
    assert_fields(described("long"), &json!({"visibility": "private", "collection": drafts["id"]}));
    assert!(described("long")["original_bytes"].as_u64() > described("short")["original_bytes"].as_u64());
    for (video, status) in [(described("short"), 200), (described("long"), 404)] {
        assert_eq!(people.viewer.status(Method::GET, &format!("/api/v1/videos/{}", id(video))).await, status);
    }

    assert_eq!(new_videos(&shell.json(&["import", &tables, &videos], 0)), 0);
    std::fs::remove_dir_all(shell.path("state")).unwrap();
    assert_eq!(new_videos(&shell.json(&["import", &tables, &videos], 0)), 0, "as on another computer");
    assert_eq!((shell.videos().await, shell.collections().await.len()), (imported, 2));
}

#[tokio::test]
async fn english_takeout_is_imported_once() {
    imports_once(&ENGLISH).await;
}

#[tokio::test]
async fn german_takeout_is_imported_once() {
    imports_once(&GERMAN).await;
}

#[tokio::test]
async fn takeout_in_an_unknown_language_keeps_its_details_and_is_private() {
    let shell = Shell::start().await;
    let [tables, videos] = write(&shell, &INVENTED);
    assert_remark(&shell.json(&["import", &videos], 1), "Intro.mp4", "Name all parts");
    for _ in 0..2 {
        shell.run(&["import", &tables, &videos], 0);
        std::fs::remove_dir_all(shell.path("state")).unwrap();
    }
    assert_eq!(shell.collections().await.len(), 2);
    assert_eq!(texts(&shell.videos().await, "visibility"), ["private"; 5]);
    let expected = json!({"description": "First line.\nSecond, \"quoted\"", "tags": ["cells, 1"]});
    assert_fields(&shell.video("What's a cell? 1/2").await, &expected);
    let (course, titles) = shell.collection("Course: 1").await;
    assert_eq!((titles.len(), &course["visibility"]), (4, &json!("private")));
}

#[tokio::test]
async fn videos_that_cannot_be_told_apart_and_files_of_other_folders_stay_private() {
    let shell = Shell::start().await;
    let folder = "all/Takeout/YouTube";
    let rows = "video-id-01,1000,Twin,Public\nvideo-id-02,1000,Twin,Private\nvideo-id-03,1000,Holiday,Public\nvideo-id-04,1000,Old,Public";
    shell.write(
        &format!("{folder}/m/videos.csv"),
        format!("Video ID,Approx Duration (ms),Video Title (Original),Privacy\n{rows}"),
    );
    let old = format!(
        "Playlist Id,Channel Id,Time Created,Time Updated,Title,Description,Visibility\n\
         PLaaaaaaaaaaaaaaaa,{CHANNEL},2020-01-01 10:00:00 UTC,2020-01-01 10:00:00 UTC,Early,Words,Unlisted\n\n\
         Video Id,Time Added\nvideo-id-04,2020-01-01 10:00:00 UTC\n"
    );
    shell.write(&format!("{folder}/playlists/Early.csv"), old);
    for name in [
        &format!("{folder}/v/Twin"),
        &format!("{folder}/v/Twin(1)"),
        &format!("{folder}/v/Old"),
        "all/family/2024/Holiday",
    ] {
        shell.write(&format!("{name}.mp4"), shell.clip(1));
    }
    assert_remark(&shell.json(&["import", &shell.path("all")], 0), "Twin(1).mp4", "several videos");
    assert_eq!(texts(&shell.videos().await, "visibility"), ["private", "public", "private", "private"]);
    let (early, titles) = shell.collection("Early").await;
    assert_fields(&early, &json!({"description": "Words", "visibility": "unlisted"}));
    assert_eq!(titles, ["Old"]);
}
