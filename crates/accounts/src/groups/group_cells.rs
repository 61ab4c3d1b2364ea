//! Finds the existing groups that a cell of a table names.

use std::collections::HashMap;

use triton_http::ApiError;
use triton_spreadsheet::LIST_SEPARATORS;

use crate::{Accounts, people::names::group_look};

/// The names of all groups, by the form in which they are compared.
#[derive(Debug)]
pub struct KnownGroups(HashMap<String, Vec<String>>);

impl KnownGroups {
    /// Reads all groups.
    pub async fn of(accounts: &Accounts) -> Result<Self, ApiError> {
        let mut spellings: HashMap<String, Vec<String>> = HashMap::new();
        for group in accounts.existing_groups().await? {
            spellings.entry(group_look(&group)).or_default().push(group);
        }
        Ok(Self(spellings))
    }

    /// The groups of a cell, or the first name that is unknown. The name of a group can contain a separator.
    pub fn in_cell<'a>(&self, cell: &'a str) -> Result<Vec<String>, &'a str> {
        if let Some(group) = self.find(cell) {
            return Ok(vec![group]);
        }
        // Commas come last, because names often have them.
        let Some(separator) = LIST_SEPARATORS.into_iter().rfind(|separator| cell.contains(*separator)) else {
            return Err(cell);
        };
        let mut groups = Vec::new();
        for part in cell.split(separator).map(str::trim).filter(|part| !part.is_empty()) {
            groups.extend(self.in_cell(part)?);
        }
        Ok(groups)
    }

    fn find(&self, name: &str) -> Option<String> {
        match self.0.get(&group_look(name))?.as_slice() {
            [only] => Some(only.clone()),
            several => several.iter().find(|group| *group == name).cloned(),
        }
    }
}
