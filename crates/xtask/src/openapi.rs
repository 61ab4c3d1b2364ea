//! Generates the OpenAPI documents from the routes. They are committed and never edited by hand.

use std::{fs, path::PathBuf};

use anyhow::{Context as _, bail};
use utoipa::openapi::OpenApi;

/// The name of a document's file and the function that generates it.
type Document = (&'static str, fn() -> OpenApi);

/// Every service with the document that it serves at `/openapi.json`.
const DOCUMENTS: [Document; 2] = [("web", web_svc::service::router::openapi), ("storage", storage_svc::openapi)];

/// Writes every document.
pub(crate) fn write() -> anyhow::Result<()> {
    for (name, document) in DOCUMENTS {
        let path = path(name);
        fs::write(&path, text(&document())?).with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(())
}

/// Fails if a committed document is outdated.
pub(crate) fn check() -> anyhow::Result<()> {
    for (name, document) in DOCUMENTS {
        let path = path(name);
        let committed = fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
        let generated = text(&document())?;
        if committed != generated {
            let line = committed.lines().zip(generated.lines()).take_while(|(old, new)| old == new).count() + 1;
            bail!("{} is outdated from line {line} on: run `make openapi` and commit it", path.display());
        }
    }
    Ok(())
}

fn path(name: &str) -> PathBuf {
    crate::root().join(format!("openapi/{name}.json"))
}

fn text(document: &OpenApi) -> anyhow::Result<String> {
    Ok(document.to_pretty_json()? + "\n")
}

#[cfg(test)]
mod tests {
    #[test]
    fn committed_documents_are_up_to_date() {
        if let Err(error) = super::check() {
            panic!("{error:#}");
        }
    }
}
