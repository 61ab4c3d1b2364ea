//! The API tokens of `tritonctl login`, one per server, in a file that only the user can read.

use std::{
    collections::BTreeMap,
    env, fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use tempfile::NamedTempFile;

use crate::failure::Failure;

pub type Tokens = BTreeMap<String, String>;

/// The API token for a server: `TRITON_TOKEN`, or the one of the last login.
pub(crate) fn token(server: &str) -> Result<Option<String>, Failure> {
    // If the token comes from a file with Windows line endings, it ends with a carriage return.
    let token = env::var("TRITON_TOKEN").unwrap_or_default().trim().to_owned();
    if !token.is_empty() {
        return Ok(Some(token));
    }
    let Some(path) = path() else { return Ok(None) };
    Ok(read(&path)?.remove(server))
}

/// Saves the API token for a server, or removes it. Returns the former one.
pub(crate) fn replace(server: &str, token: Option<&str>) -> Result<Option<String>, Failure> {
    let path = path().ok_or_else(|| Failure::Usage("HOME is not set, so tokens cannot be saved.".to_owned()))?;
    let mut tokens = read(&path)?;
    let former = match token {
        Some(token) => tokens.insert(server.to_owned(), token.to_owned()),
        None => tokens.remove(server),
    };
    let failed = |error: io::Error| Failure::Failed(format!("Cannot write {}: {error}.", path.display()));
    write(&path, &tokens).map_err(failed)?;
    Ok(former)
}

pub fn path() -> Option<PathBuf> {
    let dir = |name| env::var_os(name).filter(|dir| !dir.is_empty()).map(PathBuf::from);
    let config = dir("XDG_CONFIG_HOME").or_else(|| dir("HOME").map(|home| home.join(".config")));
    config.map(|config| config.join("tritontube/tokens.json"))
}

pub fn read(path: &Path) -> Result<Tokens, Failure> {
    let failed = |error: &dyn std::fmt::Display| Failure::Failed(format!("Cannot read {}: {error}.", path.display()));
    match fs::read(path) {
        Ok(text) => serde_json::from_slice(&text).map_err(|error| failed(&error)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Tokens::new()),
        Err(error) => Err(failed(&error)),
    }
}

/// Replaces the file in one step. Temporary files are private from the beginning.
pub fn write(path: &Path, tokens: &Tokens) -> io::Result<()> {
    let dir = path.parent().unwrap_or(Path::new("."));
    fs::create_dir_all(dir)?;
    let mut file = NamedTempFile::new_in(dir)?;
    file.write_all(&serde_json::to_vec_pretty(tokens)?)?;
    file.persist(path)?;
    Ok(())
}
