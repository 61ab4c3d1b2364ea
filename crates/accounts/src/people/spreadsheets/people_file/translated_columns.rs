//! Recognises French and Spanish headers.
//!
//! They only fill the gaps that the other headers leave.

use unicode_normalization::UnicodeNormalization as _;

use super::columns::{Column, is_among, letters};

/// Without accents, because many systems drop them.
const HEADERS: [(Column, &str); 11] = [
    (Column::UserName, "identifiant utilisateur nomdutilisateur nomutilisateur usuario nombredeusuario nombreusuario"),
    (Column::DisplayName, "nomcomplet nomaffiche nomdaffichage nombrecompleto nombrevisible nombreyapellidos"),
    (Column::FirstName, "prenom prenoms nombre nombres"),
    (Column::LastName, "nom nomdefamille apellido apellidos primerapellido apellidopaterno"),
    (Column::SecondLastName, "apellido segundoapellido apellidomaterno"),
    (Column::Group, "classe groupe clase grupo"),
    (Column::Groups, "groupes clases grupos"),
    (Column::Role, "role roles rol"),
    (Column::Enabled, "actif activo statut etat estado"),
    (Column::Locked, "suspendu desactive bloque suspendido desactivado bloqueado"),
    (Column::ExitDate, "datedesortie fechadebaja"),
];
const EMAIL: &str = "courriel adressedecourriel adresseemail adressemail adresseelectronique mel correo \
                     correoelectronico direcciondecorreo";

/// Gives the ignored columns their meaning.
pub(super) fn add(columns: &mut [Column], headers: &[String]) {
    let had_user_names = columns.contains(&Column::UserName);
    let had_names = columns.iter().any(|column| column.is_name());
    let is_open = |meaning: Column| {
        !had_user_names || matches!(meaning, Column::Group | Column::Groups) || (meaning.is_name() && !had_names)
    };
    let words: Vec<String> = headers.iter().map(|header| plain_letters(header)).collect();
    let meanings = HEADERS.into_iter().chain([(Column::UserName, EMAIL)]);
    for (meaning, known) in meanings.filter(|(meaning, _)| is_open(*meaning)) {
        let mut is_missing = !columns.contains(&meaning);
        for (column, word) in columns.iter_mut().zip(&words) {
            if *column == Column::Ignored && (is_missing || meaning.may_repeat()) && is_among(word, known) {
                *column = meaning;
                is_missing = false;
            }
        }
    }
    // "Nom" or "Nombre" alone is the whole name.
    let mut names = columns.iter_mut().filter(|column| column.is_name());
    if !had_names && let (Some(only), None) = (names.next(), names.next()) {
        *only = Column::DisplayName;
    }
}

pub(super) fn has_user_names(headers: &[String]) -> bool {
    let [(_, user_names), ..] = HEADERS;
    headers.iter().any(|header| is_among(&plain_letters(header), user_names))
}

pub(super) fn is_email(header: &str) -> bool {
    is_among(&plain_letters(header), EMAIL)
}

fn plain_letters(header: &str) -> String {
    letters(header).nfd().filter(char::is_ascii).collect()
}
