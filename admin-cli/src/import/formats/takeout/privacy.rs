//! Reads the privacy of a video or playlist. A word that is not known here means private.

use triton_api::rest::video::Visibility;

use super::table::{Table, cell};

const NAMES: [&str; 6] =
    ["privacy", "visibility", "playlistvisibility", "datenschutz", "sichtbarkeit", "playlistsichtbarkeit"];
const PUBLIC: &str = "public|öffentlich|publique|público|pública|pubblico|pubblica|openbaar|publiczny|publiczna|offentlig|\
                      julkinen|veřejné|nyilvános|herkese açık|открытый доступ|公開|公开|공개";
const UNLISTED: &str = "unlisted|nicht gelistet|non répertoriée|non répertorié|oculto|no listado|não listado|non in elenco|\
                        niepubliczny|niepubliczna|olistad|liste dışı|доступ по ссылке|限定公開|일부 공개";
const PRIVATE: &str = "private|privat|privée|privé|privado|privada|privato|privata|prywatny|prywatna|yksityinen|soukromé|\
                       privát|gizli|ограниченный доступ|非公開|私享|비공개";

/// The columns that can hold the privacy. Without a known name, these are the full columns with a known word, except
/// for those in `texts`, whose words the owner has chosen.
pub(super) fn columns(table: &Table, texts: &[Option<usize>]) -> Vec<usize> {
    if let Some(column) = table.named(&NAMES) {
        return vec![column];
    }
    let fits = |column: &usize| {
        !texts.contains(&Some(*column))
            && !table.is_numbered(*column)
            && table.values(*column).count() == table.rows.len()
            && table.values(*column).any(|word| of_word(word).is_some())
    };
    table.columns().filter(fits).collect()
}

/// Returns `None` unless all columns have the same known word.
pub(super) fn of_row(row: &[String], columns: &[usize]) -> Option<Visibility> {
    columns.iter().map(|column| of_word(cell(row, Some(*column)))).reduce(|a, b| a.filter(|_| a == b))?
}

fn of_word(word: &str) -> Option<Visibility> {
    let word = word.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    let lists = [(PUBLIC, Visibility::Public), (UNLISTED, Visibility::Unlisted), (PRIVATE, Visibility::Private)];
    lists.into_iter().find(|(words, _)| words.split('|').any(|known| known == word)).map(|(_, visibility)| visibility)
}
