//! Files with the headers of other systems, and invented people.

use triton_api::rest::account::Role;

use super::read;

/// The system, its file, the user name and the groups of Ida Berg, and the rows that are left out.
const FILES: &[(&str, &str, &str, &str, &[usize])] = &[
    (
        "Entra, list of users",
        "userPrincipalName,displayName,surname,mail,givenName,userType,accountEnabled\n\
         ida@s.example,Ida Berg,Berg,berg@s.example,Ida,Member,True\n\
         tom@s.example,Tom Roth,Roth,,Tom,Member,False\n\
         uli_x.example#EXT#@s.example,Uli Lang,,,,Guest,True",
        "ida@s.example",
        "",
        &[3, 4],
    ),
    (
        "Entra, template for new users",
        "version:v1.0\n\
         Name [displayName] Required,User name [userPrincipalName] Required,\
         Block sign in (Yes/No) [accountEnabled] Required\n\
         Ida Berg,ida@s.example,No\n\
         Tom Roth,tom@s.example,Yes",
        "ida@s.example",
        "",
        &[4],
    ),
    (
        "Entra, French template",
        "Nom [displayName] Obligatoire;Nom d'utilisateur [userPrincipalName] Obligatoire;\
         Bloquer la connexion (Oui/Non) [accountEnabled] Obligatoire\n\
         Ida Berg;ida@s.example;Non\n\
         Tom Roth;tom@s.example;Oui",
        "ida@s.example",
        "",
        &[3],
    ),
    (
        "Microsoft 365, active users",
        "Block credential,DirSyncEnabled,Display name,First name,Last name,User principal name\n\
         False,False,Ida Berg,Ida,Berg,ida@s.example\n\
         True,,Tom Roth,Tom,Roth,tom@s.example",
        "ida@s.example",
        "",
        &[3],
    ),
    (
        "Active Directory, Export-Csv",
        "#TYPE Selected.Microsoft.ActiveDirectory.Management.ADUser\n\
         UserPrincipalName;GivenName;Surname;SamAccountName;DisplayName;Enabled\n\
         berg@s.example;Ida;Berg;ida;Ida Berg;True\n\
         ;;;Guest;Guest;False",
        "ida",
        "",
        &[4],
    ),
    (
        "Google Workspace, users",
        "First Name [Required],Last Name [Required],Email Address [Required],Status [READ ONLY],Recovery Email\n\
         Ida,Berg,ida@s.example,Active,home@x.example\n\
         Tom,Roth,tom@s.example,Suspended,",
        "ida@s.example",
        "",
        &[3],
    ),
    (
        "Google Workspace, members of a group",
        "Group Email [Required],Member Email,Member Name,Member Role,Member Type\n\
         7b@s.example,ida@s.example,Ida Berg,OWNER,USER",
        "ida@s.example",
        "7b@s.example",
        &[],
    ),
    (
        "Google Workspace, GAM",
        "primaryEmail,name.givenName,name.familyName,name.fullName,suspended\n\
         ida@s.example,Ida,Berg,Ida Berg,False\n\
         tom@s.example,Tom,Roth,Tom Roth,True",
        "ida@s.example",
        "",
        &[3],
    ),
    (
        "Moodle, users with courses",
        "username,firstname,lastname,email,cohort1,course1,role1,course2,role2,suspended\n\
         ida,Ida,Berg,ida@s.example,7b,bio,student,art,teacher,0\n\
         tom,Tom,Roth,,7b,,,,,1",
        "ida",
        "7b",
        &[3],
    ),
    (
        "Moodle, deletions",
        "username,firstname,lastname,deleted\n\
         ida,Ida,Berg,0\n\
         tom,,,1",
        "ida",
        "",
        &[3],
    ),
    (
        "Moodle, participants",
        "\"First name\",Surname,\"ID number\",\"Email address\",Groups\n\
         Ida,Berg,17,ida@s.example,\"7b, Choir\"",
        "ida@s.example",
        "7b, Choir",
        &[],
    ),
    (
        "WebUntis, pupils",
        "name\tlongName\tforeName\tklasse.name\tentryDate\texitDate\taddress.email\n\
         BergIda\tBerg\tIda\t7b\t01.08.2019\t31.07.2199\t\n\
         RothTom\tRoth\tTom\t7b\t01.08.2019\t31.07.2020\t",
        "BergIda",
        "7b",
        &[3],
    ),
    (
        "Canvas, users.csv",
        "user_id,login_id,first_name,last_name,short_name,email,status\n\
         017,ida,Ida,Berg,,ida@s.example,active\n\
         018,tom,Tom,Roth,,tom@s.example,deleted",
        "ida",
        "",
        &[3],
    ),
    (
        "OneRoster, users.csv",
        "sourcedId,status,enabledUser,role,username,userIds,givenName,familyName\n\
         a,,true,student,ida,,Ida,Berg\n\
         b,tobedeleted,true,student,tom,,Tom,Roth\n\
         c,active,false,teacher,uli,,Uli,Lang",
        "ida",
        "",
        &[3, 4],
    ),
    (
        "Slack, members",
        "username,email,status,billing-active,userid,fullname,displayname\n\
         ida,ida@s.example,Admin,1,U1,Ida Berg,idi\n\
         tom,tom@s.example,Deactivated,0,U2,Tom Roth,",
        "ida",
        "",
        &[3],
    ),
];

#[test]
fn files_of_other_systems_give_only_their_active_people() {
    for &(system, text, name, groups, left_out) in FILES {
        let file = read(text.as_bytes(), jiff::Timestamp::now()).expect(system);
        let [Ok(ida)] = file.rows.as_slice() else { panic!("{system}: {file:?}") };
        let person = (ida.name.as_str(), ida.display_name.as_deref(), ida.role.unwrap_or_default());
        assert_eq!(person, (name, Some("Ida Berg"), Role::Viewer), "{system}");
        assert_eq!(ida.groups.iter().map(|cell| cell.text.as_str()).collect::<String>(), groups, "{system}");
        assert_eq!(file.left_out.iter().map(|row| row.number).collect::<Vec<_>>(), left_out, "{system}");
    }
}
