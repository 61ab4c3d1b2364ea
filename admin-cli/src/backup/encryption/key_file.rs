//! Reads and generates the key of encrypted backups.
#![expect(deprecated, reason = "the `age` program of Debian 12 knows only X25519 keys")]

use std::{
    fmt,
    fs::{self, File},
    io::{self, BufRead, Read as _, Write},
    iter,
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
};

use age::{
    Decryptor, Encryptor,
    secrecy::ExposeSecret as _,
    stream::{StreamReader, StreamWriter},
    x25519::{Identity, Recipient},
};
use jiff::Timestamp;
use serde_json::json;
use triton_api::BlobHash;

use crate::{failure::Failure, output::Output};

const SECRET_PREFIX: &str = "AGE-SECRET-KEY-";
/// The rest of a longer file is not read.
const FILE_BYTES_MAX: u64 = 64 * 1024;

/// An age identity.
#[derive(Clone)]
pub struct Key {
    identity: Identity,
    recipient: Recipient,
    pub(in crate::backup) file: PathBuf,
}

impl Key {
    /// No error contains text from the file.
    pub fn read(file: &Path) -> Result<Self, Failure> {
        if file.to_string_lossy().to_ascii_uppercase().contains(&format!("{SECRET_PREFIX}1")) {
            let advice = "Save the key in a file, and name that file";
            return Err(Failure::Usage(format!("--key-file needs the name of a file, not the key itself. {advice}.")));
        }
        let mut content = Vec::new();
        File::open(file)
            .and_then(|opened| opened.take(FILE_BYTES_MAX).read_to_end(&mut content))
            .map_err(|error| Failure::Failed(format!("Cannot read the key file {}: {error}.", file.display())))?;
        let identity =
            parse(&content).map_err(|cause| Failure::Failed(format!("The key file {} {cause}.", file.display())))?;
        Ok(Self { recipient: identity.to_public(), identity, file: file.to_owned() })
    }

    /// Tells keys apart, and reveals neither half of one.
    pub(in crate::backup) fn id(&self) -> BlobHash {
        BlobHash::of(self.recipient.to_string().as_bytes())
    }

    pub(in crate::backup) fn encrypt(&self, content: &[u8]) -> io::Result<Vec<u8>> {
        let mut writer = self.writer(Vec::new())?;
        writer.write_all(content)?;
        writer.finish()
    }

    /// `None` if the file is damaged, or was encrypted for another key.
    pub(in crate::backup) fn decrypt(&self, file: &[u8]) -> Option<Vec<u8>> {
        age::decrypt(&self.identity, file).ok()
    }

    pub(super) fn writer<W: Write>(&self, output: W) -> io::Result<StreamWriter<W>> {
        Encryptor::with_recipients(iter::once(&self.recipient as _)).map_err(io::Error::other)?.wrap_output(output)
    }

    pub(super) fn reader<R: BufRead>(&self, input: R) -> Option<StreamReader<R>> {
        Decryptor::new_buffered(input).ok()?.decrypt(iter::once(&self.identity as _)).ok()
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Key").field("file", &self.file).finish_non_exhaustive()
    }
}

/// `tritonctl backup keygen`. The file has the form that `age-keygen` writes.
pub(in crate::backup) fn generate(output: Output, file: &Path) -> Result<(), Failure> {
    let (identity, name) = (Identity::generate(), file.display());
    let (now, public, secret) = (Timestamp::now(), identity.to_public(), identity.to_string());
    let text = format!("# created: {now:.0}\n# public key: {public}\n{}\n", secret.expose_secret());
    write_new(file, &text).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => Failure::Failed(format!(
            "{name} already exists, and was not changed. Backups may need the key in it. Choose another name."
        )),
        _ => Failure::Failed(format!("Cannot write the key file {name}: {error}.")),
    })?;
    output.show(&json!({"key_file": name.to_string()}), |_| {
        format!(
            "Wrote a new key to {name}. To encrypt backups with it, add --key-file to every `tritonctl backup` command.\n\
             Keep a copy elsewhere, away from this machine and from the backups, for example in a password manager. \
             Without the key, nobody can restore them."
        )
    })
}

/// Syncs the file and its name, because a key that a power cut erases takes its backups with it.
fn write_new(path: &Path, text: &str) -> io::Result<()> {
    let mut file = File::options().write(true).create_new(true).mode(0o600).open(path)?;
    let written = file.write_all(text.as_bytes()).and_then(|()| file.sync_all());
    let synced = written.and_then(|()| File::open(fs::canonicalize(path)?.parent().unwrap_or(path))?.sync_all());
    if synced.is_err() {
        fs::remove_file(path).ok();
    }
    synced
}

/// The error continues the sentence "The key file NAME".
pub fn parse(content: &[u8]) -> Result<Identity, &'static str> {
    // A byte order mark selects the encoding. Windows PowerShell saves the output of `age-keygen` as UTF-16.
    let text = encoding_rs::UTF_8.decode(content).0.to_ascii_uppercase();
    let lines = text.split(['\r', '\n']).map(str::trim).filter(|line| !line.starts_with('#'));
    let mut secrets: Vec<&str> = lines.filter(|line| line.starts_with(SECRET_PREFIX)).collect();
    secrets.dedup();
    match secrets[..] {
        [] => Err(other_content(text.trim())),
        [secret] if secret.starts_with("AGE-SECRET-KEY-PQ-") => {
            Err("has a post-quantum key, which backups cannot use. `tritonctl backup keygen FILE` makes a key")
        }
        [secret] => secret.parse().map_err(|_| "has an incomplete or mistyped key. Compare it with your copy"),
        _ => Err("has several keys. Save the one for these backups in a file of its own"),
    }
}

fn other_content(upper_case: &str) -> &'static str {
    if upper_case.is_empty() {
        "is empty"
    } else if upper_case.starts_with("AGE-ENCRYPTION.ORG/") || upper_case.starts_with("-----BEGIN AGE ENCRYPTED") {
        "is encrypted, probably with a passphrase. Decrypt it with `age --decrypt`, and name the result"
    } else if upper_case.contains("AGE-PLUGIN-") {
        "needs a plug-in of age, which backups cannot use. `tritonctl backup keygen FILE` makes a key"
    } else if upper_case.starts_with("SSH-") || upper_case.starts_with("-----BEGIN OPENSSH") {
        "has an SSH key, which backups cannot use. `tritonctl backup keygen FILE` makes a key"
    } else if upper_case.contains(SECRET_PREFIX) {
        "has other text before its key. Put the key on a line of its own"
    } else if upper_case.split_whitespace().any(|word| word.starts_with("AGE1")) {
        "has only a public key. Name the file with the line that begins with AGE-SECRET-KEY-1"
    } else {
        "has no line that begins with AGE-SECRET-KEY-1. `tritonctl backup keygen FILE` makes a key"
    }
}
