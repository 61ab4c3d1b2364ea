//! Unit tests of `operation::transfer::import`.

use triton_metadata::journal::{JournalError, Revision};
use web_svc::operation::transfer::import::interrupted;

#[test]
fn error_of_an_interrupted_import_explains_how_to_continue() {
    for error in [JournalError::Lagging { revision: Revision::new(7) }, JournalError::Deposed] {
        let message = interrupted(error, 20).to_string();
        assert!(message.contains("20 records") && message.contains("import the same file again"), "{message}");
    }
}
