//! Reads passwords from a file or from the terminal. They are never arguments, because every user of the machine can
//! see those.

use std::{fs, path::Path};

use console::Term;

use crate::failure::Failure;

/// Reads a password: the first line of the file, or what the user types after `prompt`.
pub(crate) fn read(file: Option<&Path>, prompt: &str) -> Result<String, Failure> {
    let Some(path) = file else { return ask(prompt) };
    let text = fs::read_to_string(path)
        .map_err(|error| Failure::Usage(format!("--password-file: cannot read {}: {error}.", path.display())))?;
    Ok(text.lines().next().unwrap_or_default().to_owned())
}

/// Like [`read`], but the user has to type a new password twice.
pub(crate) fn read_new(file: Option<&Path>) -> Result<String, Failure> {
    let password = read(file, "New password: ")?;
    if file.is_none() && ask("The same again: ")? != password {
        return Err(Failure::Usage("The two passwords are different.".to_owned()));
    }
    Ok(password)
}

/// Asks for the code of a second factor.
pub(crate) fn read_code() -> Result<String, Failure> {
    if !Term::stderr().is_term() {
        return Err(Failure::Failed(
            "This account has a second factor. Add --code with the code from your app.".to_owned(),
        ));
    }
    ask("Code from your app, or recovery code: ")
}

fn ask(prompt: &str) -> Result<String, Failure> {
    let terminal = Term::stderr();
    if !terminal.is_term() {
        return Err(Failure::Usage("There is no terminal to ask for the password. Use --password-file.".to_owned()));
    }
    terminal.write_str(prompt)?;
    Ok(terminal.read_secure_line()?)
}
