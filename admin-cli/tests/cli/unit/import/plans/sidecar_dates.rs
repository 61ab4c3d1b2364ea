//! The dates in the files beside a video.

use super::{clip, file, plan_of, xmp};

#[test]
fn time_of_the_recording_is_found_in_each_format() {
    let google = r#"{"creationTime": {"timestamp": "1600000000"}, "photoTakenTime": {"timestamp": "1499263920"}}"#;
    let icloud = "imgName,hidden,deleted,originalCreationDate\na.mp4,no,no,\"Wednesday July 5,2017 2:12 PM GMT\"";
    for sidecar in [
        file("a.mp4.supplemental-metadata.json", google),
        file("a.HEIC.json", format!("\u{feff}{google}\r\n")),
        file("Photo Details.csv", icloud),
        xmp("a.mp4.xmp", "><exif:DateTimeOriginal>2017-07-05T16:12+02:00</exif:DateTimeOriginal>"),
        xmp("a.xmp", "exif:DateTimeOriginal=\"2017:07:05 14:12:00\">"),
        xmp("a.XMP", "xmp:CreateDate='2021-01-03T00:21:38-05:00' photoshop:DateCreated='2017-07-05T14:12:00'>"),
        xmp("a.mp4.xmp", "><xmp:CreateDate>2017-07-05T07:12:00-0700</xmp:CreateDate>"),
        file(
            "a.info.json",
            r#"{"id": "a", "was_live": true, "upload_date": "20170630", "release_timestamp": 1499263920}"#,
        ),
        file("a.info.json", r#"{"id": "a", "timestamp": 1499263920.5}"#),
        file("movie.nfo", "<movie><year>2017</year><premiered>2017/07/05 14:12</premiered></movie>"),
    ] {
        let (plan, remarks) = plan_of(&[clip("a.mp4", 1), sidecar.clone()]);
        let time = plan.videos[0].recorded_at.map(|time| time.to_string());
        assert_eq!(time.as_deref(), Some("2017-07-05T14:12:00Z"), "{}\n{remarks}", sidecar.0);
    }
}

#[test]
fn incomplete_and_ambiguous_dates_have_a_remark() {
    let twins = "imgName,hidden,deleted,originalCreationDate\na.mp4,no,no,2015-03-05\na.mp4,no,no,2022-06-04";
    for (sidecar, period, reason) in [
        (file("a.nfo", "<movie><year>1970</year></movie>"), Some("1970"), "no day"),
        (xmp("a.xmp", "photoshop:DateCreated='1958-07'>"), Some("1958-07"), "no day"),
        (file("a.nfo", "<movie><aired>01/02/2024</aired></movie>"), None, "01/02/2024"),
        (file("Photo Details.csv", twins), None, "several dates"),
    ] {
        let (plan, remarks) = plan_of(&[clip("a.mp4", 1), sidecar]);
        let video = &plan.videos[0];
        assert_eq!((video.recorded_in.as_deref(), video.recorded_at.is_some()), (period, period.is_some()));
        assert!(remarks.contains(reason), "{remarks}");
    }
}
