//! A certificate in files, which another program renews.

use std::path::{Path, PathBuf};

use tokio::{fs::File, io::AsyncReadExt as _};
use triton_http::server::{certificate_files, tls::ServerCertificate};

use super::{Https, HttpsError};

/// The rest of a longer file is ignored.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

pub(super) struct OwnFiles {
    chain: PathBuf,
    key: PathBuf,
    /// The content of both files for the certificate in use.
    content: [Vec<u8>; 2],
    in_use: ServerCertificate,
}

impl OwnFiles {
    /// Also installs a certificate that has ended or has another name, because a restart must not stop the service.
    pub(super) async fn open(chain: &Path, key: &Path, https: &Https) -> Result<Self, HttpsError> {
        let content = [read(chain).await?, read(key).await?];
        let in_use = parse(chain, key, &content)?;
        https.install(in_use.clone());
        Ok(Self { chain: chain.to_owned(), key: key.to_owned(), content, in_use })
    }

    /// Compares the content, because tools replace links and keep the times of files.
    pub(super) async fn load(&mut self, https: &Https) -> Result<(), HttpsError> {
        let content = [read(&self.chain).await?, read(&self.key).await?];
        let unusable = |source| HttpsError::File { path: self.chain.clone(), source };
        if content == self.content {
            return self.in_use.check(&https.settings.name, https.clock.now()).map_err(unusable);
        }
        let certificate = parse(&self.chain, &self.key, &content)?;
        certificate.check(&https.settings.name, https.clock.now()).map_err(unusable)?;
        https.install(certificate.clone());
        (self.content, self.in_use) = (content, certificate);
        Ok(())
    }
}

pub(super) async fn certificate(chain: &Path, key: &Path) -> Result<ServerCertificate, HttpsError> {
    parse(chain, key, &[read(chain).await?, read(key).await?])
}

/// A failure names the file that needs the repair.
fn parse(chain: &Path, key: &Path, content: &[Vec<u8>; 2]) -> Result<ServerCertificate, HttpsError> {
    let blame = |path: &Path, source| HttpsError::File { path: path.to_owned(), source };
    let certificates = certificate_files::chain(&content[0]).map_err(|source| blame(chain, source))?;
    let private = certificate_files::key(&content[1]).map_err(|source| blame(key, source))?;
    ServerCertificate::new(certificates, &private).map_err(|source| blame(chain, source))
}

pub(super) async fn read(path: &Path) -> Result<Vec<u8>, HttpsError> {
    let mut content = Vec::new();
    let read = async { File::open(path).await?.take(FILE_BYTES_MAX).read_to_end(&mut content).await };
    read.await.map_err(|source| HttpsError::Read { path: path.to_owned(), source })?;
    Ok(content)
}
