//! Recognises the failures of the database that an operator can mend.

use super::{During as _, Store, StoreError};

pub(crate) const DISK_FULL: &str =
    "The disk of the server is full. An administrator can delete videos permanently, or free other space.";
const READ_ONLY: &str = "The database of the server is read-only. An administrator has to make it writable for the user \
     of web-svc, and restart the service.";
const DAMAGED: &str =
    "The catalog of the server is damaged. An administrator has to stop web-svc, and run `web-svc recover`.";
const IO_ERROR: &str = "The disk of the server is full or failing. An administrator finds the details in the log.";

impl StoreError {
    /// Describes the cause and the next step if the disk or the permissions of the file are the cause.
    pub fn disk_fault(&self) -> Option<&'static str> {
        let Self::Query { source: sqlx::Error::Database(error), .. } = self else { return None };
        // The lowest byte is the primary code: <https://sqlite.org/rescode.html>.
        match error.code()?.parse::<u32>().ok()? & 0xff {
            8 => Some(READ_ONLY),
            10 => Some(IO_ERROR),
            11 | 26 => Some(DAMAGED),
            13 => Some(DISK_FULL),
            _ => None,
        }
    }

    /// The advice if the file of the database is damaged.
    pub(crate) fn damage(&self) -> Option<&'static str> {
        self.disk_fault().filter(|fault| *fault == DAMAGED)
    }

    /// Returns true if all connections to the database were busy for too long.
    pub(crate) fn is_overload(&self) -> bool {
        matches!(self, Self::Query { source: sqlx::Error::PoolTimedOut, .. })
    }
}

impl Store {
    /// Checks that the database is writable, and changes nothing. SQLite opens a read-only file without an error.
    pub async fn try_write(&self) -> Result<(), StoreError> {
        // A change that is running right now would only delay the answer.
        let Some(mut connection) = self.writer.try_acquire() else { return Ok(()) };
        let query = sqlx::query("UPDATE meta SET value = value WHERE false");
        query.execute(&mut *connection).await.map(drop).during("trying to write")
    }
}

#[cfg(test)]
mod tests {
    use triton_api::ProblemType;
    use triton_http::ApiError;

    use super::*;
    use crate::store::Durability;

    #[tokio::test]
    async fn busy_connections_ask_for_a_retry() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let _busy = store.begin().await.unwrap();
        tokio::time::pause();
        assert_eq!(ApiError::from(store.begin().await.unwrap_err()).kind(), ProblemType::Unavailable);
    }
}
