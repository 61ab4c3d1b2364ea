use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _, seq::SliceRandom as _};

use super::*;

fn people(file: &str) -> Vec<(String, Option<String>)> {
    let rows = read(file.as_bytes(), jiff::Timestamp::now()).unwrap().rows.into_iter().map(Result::unwrap);
    rows.map(|row| (row.name, row.display_name)).collect()
}

#[test]
fn other_columns_decide_what_name_means() {
    for (file, name, display_name) in [
        ("Name\nAnna Berg", "Anna Berg", None),
        ("Name,Login\nAnna Berg,anna", "anna", Some("Anna Berg")),
        ("Name,Email\nanna,a@example.org", "anna", None),
        ("Name;Vorname;E-Mail\nBerg;Anna;a@example.org", "a@example.org", Some("Anna Berg")),
        ("name,group,userPrincipalName\nanna,7b,a@example.org", "anna", None),
        ("SamAccountName,name\naberg,anna", "anna", None),
        ("Name;Vorname;login_id\nBerg;Anna;anna", "anna", Some("Anna Berg")),
        ("user,E-Mail @schule.de,@odata.type,manager@odata.type\nanna,a,b,c", "anna", None),
        ("login,note\nuser1,active", "user1", None),
        ("name,display_name\nanna,Anna Berg", "anna", Some("Anna Berg")),
        ("Name;Vorname;Benutzername\nBerg;Anna;anna", "anna", Some("Anna Berg")),
        ("User name, Name\nanna, \"Anna Berg\"", "anna", Some("Anna Berg")),
    ] {
        assert_eq!(people(file), [(name.to_owned(), display_name.map(str::to_owned))], "{file}");
    }
}

#[test]
fn french_and_spanish_headers_are_read() {
    for file in [
        "Identifiant;Nom;Prénom;Classe;Rôle;E-mail\nana;Ruiz Peña;Ana;6A;Enseignante;a@s.example",
        "Identifiant;Nom;Prénom;Classe;Rôle;Courriel\nana;Ruiz Peña;Ana;6A;Enseignante;a@s.example",
        "Nom d’utilisateur;Nom;Groupe;Role;Adresse e-mail\nana;Ana Ruiz Peña;6A;Créateur;a@s.example",
        "Usuario;Nombre;Apellidos;Grupo;Rol;Correo electrónico\nana;Ana;Ruiz Peña;6A;Profesora;a@s.example",
        "CORREO;USUARIO;APELLIDO 1;APELLIDO 2;NOMBRE;CLASE;ROL\na@s.example;ana;Ruiz;Peña;Ana;6A;Creador",
    ] {
        let expected = PersonRow {
            number: 2,
            name: "ana".to_owned(),
            display_name: Some("Ana Ruiz Peña".to_owned()),
            former_display_name: None,
            is_name_optional: false,
            role: Some(Role::Creator),
            groups: vec![GroupCell { text: "6A".to_owned(), is_list: false }],
            email: Some("a@s.example".to_owned()),
        };
        assert_eq!(read(file.as_bytes(), jiff::Timestamp::now()).unwrap().rows, [Ok(expected)], "{file}");
    }
    assert_eq!(people("Usuario;Estado\nana;Activo\nben;Baja"), [("ana".to_owned(), None)]);
}

#[test]
fn translated_headers_keep_the_accounts_that_a_file_gave_before() {
    let file = "Numéro;E-mail;Nom;Rôle\nana;a@s.example;Ana Ruiz;Soprano";
    let row = read(file.as_bytes(), jiff::Timestamp::now()).unwrap().rows.remove(0).unwrap();
    assert_eq!((row.name.as_str(), row.role), ("a@s.example", None));
    assert_eq!(row.display_name.as_deref(), Some("Ana Ruiz"));
    assert!(row.is_name_optional);
}

#[test]
fn address_is_read_without_changing_the_user_name() {
    for (file, name, email) in [
        ("Name;Vorname;E-Mail\nBerg;Ida;i@s.example", "i@s.example", Some("i@s.example")),
        ("userPrincipalName,mail\nida@s.example,berg@s.example", "ida@s.example", Some("berg@s.example")),
        ("name,longName,address.email\nBergIda,Berg,i@s.example", "BergIda", Some("i@s.example")),
        ("user,Recovery Email\nida,home@x.example", "ida", None),
        ("user,email\nida,none", "ida", None),
    ] {
        let row = read(file.as_bytes(), jiff::Timestamp::now()).unwrap().rows.remove(0).unwrap();
        assert_eq!((row.name.as_str(), row.email.as_deref()), (name, email), "{file}");
    }
}

#[test]
fn ambiguous_files_are_refused_with_the_row() {
    let too_many = format!("user\n{}", "anna\n".repeat(IMPORTED_PEOPLE_MAX + 1));
    for (file, reason, row) in [
        ("PK\u{3}\u{4}", "not-csv", 1),
        ("anna,7b\nben,7b", "no-header", 1),
        ("a@example.org,User\nb@example.org,User", "no-header", 1),
        ("Vorname;Name\nAnna;Berg", "no-header", 1),
        ("7b\n\nLogin;Benutzername\na;b", "repeated-column", 3),
        ("user,group\n,\n", "no-people", 1),
        (&too_many, "too-many-people", IMPORTED_PEOPLE_MAX + 2),
        ("user,note\nanna,\"new\nben,old\n", "open-quote", 2),
        ("user,name,\n\nanna,Berg, Anna", "cell-count", 3),
        ("user,group\nanna;7b", "cell-count", 2),
        ("user,note\nanna,\"two\nlines\"\n,x", "no-user-name", 3),
        ("user,role\r\n\r\nanna,soprano", "unknown-role", 3),
        ("user,group\nanna,7b\nTotal,1", "not-a-person", 3),
        ("user,group\nanna,7b\nPrinted on Monday", "not-a-person", 3),
        ("user,group\nanna,7b\n---,---", "not-a-person", 3),
        ("user\nJÃ¼rgen", "damaged-text", 2),
    ] {
        let rows = read(file.as_bytes(), jiff::Timestamp::now())
            .and_then(|file| file.rows.into_iter().collect::<Result<Vec<_>, _>>());
        let problem = rows.unwrap_err();
        assert_eq!((problem.reason.as_str(), problem.row), (reason, row), "{file}");
    }
}

/// A row in the way of a random spreadsheet.
fn line(cells: [&str; 4], order: [usize; 4], separator: &str, rng: &mut StdRng) -> String {
    let cell = |index: usize| match cells[index] {
        text if text.contains([',', ';', '"']) || rng.random() => format!("\"{}\"", text.replace('"', "\"\"")),
        text => text.to_owned(),
    };
    order.map(cell).join(separator)
}

fn encoded(text: &str, rng: &mut StdRng) -> Vec<u8> {
    let marked = format!("{}{text}", ["", "\u{feff}"].choose(rng).unwrap());
    match rng.random_range(0..4) {
        0 => marked.into_bytes(),
        1 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        2 => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        _ => encoding_rs::WINDOWS_1252.encode(text).0.into_owned(),
    }
}

#[test]
fn every_form_of_a_table_gives_the_same_people() {
    let headers = [["User name", "Display name", "Group", "Role"], ["BENUTZERNAME", "Name", "gruppe", "Rolle"]];
    let names = ["Jürgen Groß", "Berg, Anna", "Zoë \"Zo\" O’Neil", "a;b", "René"];
    for seed in 0..500 {
        let rng = &mut StdRng::seed_from_u64(seed);
        let (separator, mut order) = (*[",", ";", "\t"].choose(rng).unwrap(), [0, 1, 2, 3]);
        order.shuffle(rng);
        let mut lines = ["Class 7b, autumn; names", ""].map(str::to_owned)[..rng.random_range(0..3)].to_vec();
        lines.push(line(*headers.choose(rng).unwrap(), order, separator, rng));
        let mut expected = Vec::new();
        for index in 0..rng.random_range(1..6) {
            lines.extend((0..rng.random_range(0..3)).map(|empty| separator.repeat(3 * empty)));
            let (name, display_name) = (format!("pupil{index}"), *names.choose(rng).unwrap());
            lines.push(line([&name, display_name, "7b", "Creator"], order, separator, rng));
            let groups = vec![GroupCell { text: "7b".to_owned(), is_list: false }];
            let (display_name, role) = (Some(display_name.to_owned()), Some(Role::Creator));
            expected.push(Ok(PersonRow {
                number: lines.len(),
                name,
                display_name,
                former_display_name: None,
                is_name_optional: false,
                role,
                groups,
                email: None,
            }));
        }
        let text = lines.join(["\n", "\r\n", "\r"].choose(rng).unwrap());
        let mut file = encoded(&text, rng);
        assert_eq!(read(&file, jiff::Timestamp::now()).unwrap().rows, expected, "seed {seed}: {text}");

        // A damaged file never panics, and never yields a person without a name.
        for _ in 0..3 {
            let index = rng.random_range(0..file.len());
            file[index] = *[b'"', b'\n', b',', 0, 0xff, rng.random()].choose(rng).unwrap();
        }
        let rows = read(&file, jiff::Timestamp::now()).map_or_default(|file| file.rows);
        assert!(rows.iter().flatten().all(|row| !row.name.is_empty()), "seed {seed}");
    }
}
