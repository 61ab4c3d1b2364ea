//! Writes the password links of an import as a CSV file, such as for a mail merge.

use triton_api::rest::people::ImportedPerson;

use super::cell_text;

/// Returns `None` if nobody has a link. With the separator of the imported file, the same spreadsheet can open it.
pub(crate) fn write(people: &[ImportedPerson], separator: u8) -> Result<Option<String>, csv::Error> {
    if people.iter().all(|person| person.link.is_none()) {
        return Ok(None);
    }
    // Excel needs the byte order mark to recognise UTF-8.
    let mut file = "\u{feff}".as_bytes().to_vec();
    let mut writer =
        csv::WriterBuilder::new().delimiter(separator).quote_style(csv::QuoteStyle::Always).from_writer(&mut file);
    writer.write_record(["User name", "Name", "Groups", "Link"])?;
    for ImportedPerson { name, display_name, groups, link, .. } in people {
        let Some(link) = link else { continue };
        let cells = [name, display_name, &groups.join(", "), &link.url];
        writer.write_record(cells.map(|text| cell_text::write(text).into_owned()))?;
    }
    writer.flush()?;
    drop(writer);
    Ok(Some(String::from_utf8_lossy(&file).into_owned()))
}
