//! Opens the file of the index, and replaces it if it cannot be used.

use std::{io, path::Path};

use sqlx::{
    AssertSqlSafe, ConnectOptions as _, Row, SqlitePool,
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteSynchronous},
};

use super::{
    super::{BUSY_TIMEOUT, During, StoreError, pool},
    Connections,
};

/// The version of the schema and of the texts in it.
const VERSION: i64 = 5;
/// The version without the tables of `terms.sql`.
const WITHOUT_TERMS: i64 = 4;
/// The version of a file without tables.
const NEW_FILE: i64 = 0;
/// The number of searches at the same time. The others wait.
const READERS: u32 = 4;
/// The cache of each reader. The default is too small for the pages of one question.
const CACHE_KIB: u32 = 8192;
/// SQLite's codes for a damaged file, and for a file that is no database.
const DAMAGED: [u32; 2] = [11, 26];

/// Opens the file. If it is missing, damaged or from another version, creates it.
pub(super) async fn open_or_replace(path: &Path, store_path: &Path) -> Result<Connections, StoreError> {
    let writer = match open_writer(path).await {
        Err(error) if is_damaged(&error) => {
            tracing::warn!(%error, "the index of captions is damaged and will be built again");
            delete(path)?;
            open_writer(path).await?
        }
        opened => opened?,
    };
    let version = version(&writer).await?;
    if version == VERSION {
        return with_readers(path, store_path, writer).await;
    }
    writer.close().await;
    if ![NEW_FILE, WITHOUT_TERMS].contains(&version) {
        tracing::info!(version, "the index of captions is from another version and will be built again");
        delete(path)?;
    }
    let writer = open_writer(path).await?;
    create_tables(&writer, version).await.during("creating the index of captions")?;
    with_readers(path, store_path, writer).await
}

/// Deletes the file. It must be closed.
pub(super) fn delete(path: &Path) -> Result<(), StoreError> {
    for suffix in ["", "-wal", "-shm"] {
        let mut file = path.as_os_str().to_owned();
        file.push(suffix);
        match std::fs::remove_file(&file) {
            Err(source) if source.kind() != io::ErrorKind::NotFound => return Err(StoreError::DeleteIndex(source)),
            _ => {}
        }
    }
    Ok(())
}

/// Returns true if the query failed because a file is damaged: the index or the store.
pub(super) fn is_damaged(error: &StoreError) -> bool {
    let (StoreError::Query { source, .. } | StoreError::Open { source, .. }) = error else { return false };
    let code = source.as_database_error().and_then(|error| error.code()?.parse::<u32>().ok());
    // The upper bits say where the damage is.
    code.is_some_and(|code| DAMAGED.contains(&(code & 0xff)))
}

/// Reads the whole index to find out if it is damaged. `writer` has no connection to the store, so damage there does
/// not count.
pub(super) async fn has_damage(writer: &SqlitePool) -> bool {
    let result = sqlx::query("PRAGMA quick_check(1)").fetch_one(writer).await;
    match result.during("checking the index of captions") {
        Ok(row) => row.get::<&str, _>(0) != "ok",
        Err(error) => is_damaged(&error),
    }
}

fn options(path: &Path) -> SqliteConnectOptions {
    // A power failure may lose the last texts. They are indexed again.
    let options = SqliteConnectOptions::new().filename(path).journal_mode(SqliteJournalMode::Wal);
    options.synchronous(SqliteSynchronous::Normal).busy_timeout(BUSY_TIMEOUT).disable_statement_logging()
}

async fn open_writer(path: &Path) -> Result<SqlitePool, StoreError> {
    let open = |source| StoreError::Open { path: path.display().to_string(), source };
    pool(1).connect_with(options(path).create_if_missing(true).pragma("secure_delete", "ON")).await.map_err(open)
}

async fn version(writer: &SqlitePool) -> Result<i64, StoreError> {
    let version = sqlx::query("PRAGMA user_version").fetch_one(writer).await;
    Ok(version.during("reading the version of the index of captions")?.get(0))
}

async fn create_tables(writer: &SqlitePool, earlier: i64) -> Result<(), sqlx::Error> {
    let mut transaction = writer.begin().await?;
    if earlier != WITHOUT_TERMS {
        sqlx::raw_sql(include_str!("schema.sql")).execute(&mut *transaction).await?;
    }
    sqlx::raw_sql(include_str!("terms.sql")).execute(&mut *transaction).await?;
    let version = AssertSqlSafe(format!("PRAGMA user_version = {VERSION}"));
    sqlx::raw_sql(version).execute(&mut *transaction).await?;
    transaction.commit().await
}

async fn with_readers(path: &Path, store_path: &Path, writer: SqlitePool) -> Result<Connections, StoreError> {
    let store_path = store_path.to_string_lossy().into_owned();
    let attached = pool(READERS).after_connect(move |connection, _| {
        let store_path = store_path.clone();
        Box::pin(async move {
            sqlx::query("ATTACH DATABASE ? AS store").bind(store_path).execute(connection).await.map(drop)
        })
    });
    let readers =
        attached.connect_with(options(path).read_only(true).pragma("cache_size", format!("-{CACHE_KIB}"))).await;
    let readers = readers.map_err(|source| StoreError::Open { path: path.display().to_string(), source })?;
    Ok(Connections { readers, writer, changes: 0.into(), text_list: tokio::sync::Mutex::default() })
}
