//! Unit tests of `import::formats::takeout::video_table`.

use admin_cli::import::formats::takeout::{
    table::Table,
    video_table::{VideoRow, rows},
};
use triton_api::rest::video::Visibility;

fn read(text: &str) -> Option<Vec<VideoRow>> {
    rows(&Table::parse(text), &["Public".to_owned(), "Why_".to_owned()])
}

#[test]
fn columns_without_known_names_are_found_by_their_values() {
    let rows = read(
        "a,b,c,d,e,f 1,g,h,i,j\n\
         aaaaaaaaaa1,2000,Kategoria,\"One.\nTwo\",UCx,public,Public,Siri,2024-05-01T00:00:00Z,2024-03-01T00:00:00Z\n\
         aaaaaaaaaa2,3000,Kategoria,,UCx,public,Why?,Publiczny,2024-01-01T00:00:00Z,\n",
    );
    let [first, second] = rows.as_deref().unwrap() else { panic!("{rows:?}") };
    assert_eq!((first.title.as_str(), first.description.as_str()), ("Public", "One.\nTwo"));
    assert_eq!(first.visibility, None, "neither the title nor the tag is the privacy");
    assert_eq!(first.created_at.unwrap().to_string(), "2024-03-01T00:00:00Z");
    assert_eq!((second.visibility, second.duration_ms), (Some(Visibility::Public), Some(3000)));
    assert_eq!(second.tags, ["public"]);
}

#[test]
fn table_of_texts_is_not_the_table_of_videos() {
    assert_eq!(read("a,b,c,d\naaaaaaaaaa1,2024-05-01T00:00:00Z,Public,2024-05-01T00:00:00Z"), None);
}
