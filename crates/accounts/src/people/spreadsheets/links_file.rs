//! Writes the password links of an import as a CSV file, such as for a mail merge.

use triton_api::rest::people::ImportedPerson;

/// Returns `None` if nobody has a link. With the separator of the imported file, the same spreadsheet can open it.
pub(crate) fn write(people: &[ImportedPerson], separator: u8) -> Result<Option<String>, csv::Error> {
    if people.iter().all(|person| person.link.is_none()) {
        return Ok(None);
    }
    let rows = people.iter().filter_map(|ImportedPerson { name, display_name, groups, link, .. }| {
        Some(vec![name.clone(), display_name.clone(), groups.join(", "), link.as_ref()?.url.clone()])
    });
    triton_spreadsheet::write(separator, &["User name", "Name", "Groups", "Link"], rows).map(Some)
}
