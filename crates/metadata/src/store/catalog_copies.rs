//! Keeps consistent copies of the catalog: one each day, and one before each change of its schema.

use std::{
    fs::{self, File},
    io,
    os::unix::fs::FileExt as _,
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::{SignedDuration, Timestamp, civil::DateTime, tz::TimeZone};
use sqlx::{ConnectOptions as _, Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};
use tokio_util::sync::CancellationToken;
use triton_http::{Clock, background::BackgroundWork, error_chain};

use super::{BUSY_TIMEOUT, During as _, StoreError, migrator};

/// The time in the name of a copy, in UTC.
const TIME_FORMAT: &str = "%Y-%m-%dT%H-%M-%SZ";
/// The age of the newest copy at which the next one is due.
const DAY: SignedDuration = SignedDuration::from_hours(24);
/// The age at which a copy from before an upgrade is deleted, because it has the data of removed people.
const UPGRADE_KEPT_FOR: SignedDuration = SignedDuration::from_hours(30 * 24);
/// Skips the indexes, so that the start takes less time.
const QUICK_CHECK: &str = "PRAGMA quick_check(1)";
/// The time between two checks if a copy is due.
const CHECK_INTERVAL: Duration = Duration::from_secs(60 * 60);

/// The reason for a copy. It is the end of its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Occasion {
    suffix: &'static str,
    copies_kept: usize,
}

const DAILY: Occasion = Occasion { suffix: "-daily.db", copies_kept: 7 };
const UPGRADE: Occasion = Occasion { suffix: "-before-upgrade.db", copies_kept: 3 };

/// A copy of the catalog.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CatalogCopy {
    pub path: PathBuf,
    pub taken_at: Timestamp,
    occasion: Occasion,
}

/// The copies of one catalog. As background work, it makes the daily ones.
#[derive(Debug, Clone)]
pub struct CatalogCopies {
    catalog: PathBuf,
    dir: PathBuf,
    /// The wait before the next check.
    pause: Duration,
    clock: Clock,
}

impl CatalogCopies {
    /// The copies of `catalog.db` are in `catalog-copies`, so that `rm catalog.db*` spares them.
    pub fn beside(catalog: &Path, clock: Clock) -> Self {
        let mut name = catalog.file_stem().unwrap_or_default().to_owned();
        name.push("-copies");
        // A new catalog is not worth a copy yet.
        let pause = if catalog.exists() { Duration::ZERO } else { CHECK_INTERVAL };
        Self { catalog: catalog.to_owned(), dir: catalog.with_file_name(name), pause, clock }
    }

    /// Checks the catalog, and copies it if this version is about to change its schema.
    pub async fn before_start(&self) -> Result<(), StoreError> {
        if !self.catalog.exists() {
            return Ok(());
        }
        let newest = migrator().iter().map(|migration| migration.version).max();
        let schema = check_with(&self.catalog, QUICK_CHECK).await?;
        if schema.is_none() || schema >= newest {
            return Ok(());
        }
        // A service whose upgrade fails starts again and again. Its copies must not displace the earlier ones.
        let mut same = self.list()?.into_iter().find(|copy| copy.occasion == UPGRADE);
        if let Some(copy) = &same
            && check_with(&copy.path, QUICK_CHECK).await.ok() != Some(schema)
        {
            same = None;
        }
        let copy = self.copy(UPGRADE, self.clock.now(), same).await?;
        tracing::info!(schema, copy = %copy.display(), "kept a copy of the catalog from before the upgrade");
        Ok(())
    }

    /// All copies, the newest first. A copy from the future was made with a wrong clock, and counts as the oldest.
    pub fn list(&self) -> Result<Vec<CatalogCopy>, StoreError> {
        let entries = match fs::read_dir(&self.dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries.map_err(|source| self.error(source))?,
        };
        let mut copies: Vec<CatalogCopy> = entries.filter_map(|entry| CatalogCopy::at(entry.ok()?.path())).collect();
        let now = self.clock.now();
        copies.sort_by_key(|copy| (copy.is_from_future(now), std::cmp::Reverse(copy.taken_at)));
        Ok(copies)
    }

    /// Makes a daily copy although none is due.
    pub async fn copy_now(&self) -> Result<(), StoreError> {
        self.copy(DAILY, self.clock.now(), None).await.map(drop)
    }

    async fn copy_if_due(&self, now: Timestamp) -> Result<(), StoreError> {
        // A copy from the future, after a wrong clock, does not count.
        let is_recent = |copy: &CatalogCopy| (SignedDuration::ZERO..DAY).contains(&now.duration_since(copy.taken_at));
        if !self.list()?.iter().any(is_recent) {
            self.copy(DAILY, now, None).await?;
        }
        // A week of newer copies must exist, so that a jump of the clock deletes nothing at once.
        for copy in self.list()?.into_iter().skip(DAILY.copies_kept) {
            if copy.occasion == UPGRADE && now.duration_since(copy.taken_at).abs() > UPGRADE_KEPT_FOR {
                fs::remove_file(copy.path).map_err(|source| self.error(source))?;
            }
        }
        Ok(())
    }

    /// Makes a copy, and only then deletes the oldest ones. So a damaged catalog displaces no good copy.
    async fn copy(
        &self,
        occasion: Occasion,
        now: Timestamp,
        replaced: Option<CatalogCopy>,
    ) -> Result<PathBuf, StoreError> {
        let part = self.dir.join("unfinished");
        let copy = self.dir.join(format!("{}{}", now.strftime(TIME_FORMAT), occasion.suffix));
        self.make_room(&part).map_err(|source| self.error(source))?;
        if let Err(error) = self.write(&part).await {
            fs::remove_file(&part).ok();
            return Err(error);
        }
        let (from, to, dir) = (part, copy.clone(), self.dir.clone());
        let publish = move || {
            File::open(&from)?.sync_all()?;
            fs::rename(from, to)?;
            File::open(dir)?.sync_all()
        };
        let published = tokio::task::spawn_blocking(publish).await.map_err(io::Error::other).flatten();
        published.map_err(|source| self.error(source))?;
        let others = self.list()?.into_iter().filter(|other| other.occasion == occasion && other.path != copy);
        let (replaced, others): (Vec<_>, Vec<_>) = others.partition(|other| Some(other) == replaced.as_ref());
        for old in others.into_iter().skip(occasion.copies_kept - 1).chain(replaced) {
            fs::remove_file(old.path).map_err(|source| self.error(source))?;
        }
        Ok(copy)
    }

    /// Refuses a copy that would leave the catalog itself no space.
    fn make_room(&self, part: &Path) -> io::Result<()> {
        fs::create_dir_all(&self.dir)?;
        fs::remove_file(part).ok();
        let disk = rustix::fs::statvfs(&self.dir)?;
        let is_enough = disk.f_bavail.saturating_mul(disk.f_frsize) > 2 * fs::metadata(&self.catalog)?.len();
        if is_enough { Ok(()) } else { Err(io::ErrorKind::StorageFull.into()) }
    }

    async fn write(&self, part: &Path) -> Result<(), StoreError> {
        let mut connection = connect(&self.catalog).await?;
        // With an absolute path, SQLite cannot take the name for a URI.
        let target = std::path::absolute(part).map_err(|source| self.error(source))?;
        let query = sqlx::query("VACUUM INTO CAST(? AS TEXT)").bind(target.as_os_str().as_encoded_bytes());
        query.execute(&mut connection).await.during("copying the catalog")?;
        connection.close().await.during("copying the catalog")?;
        check(part).await.map(drop)
    }

    fn error(&self, source: io::Error) -> StoreError {
        StoreError::Copy { path: self.dir.display().to_string(), source }
    }
}

impl BackgroundWork for CatalogCopies {
    const NAME: &'static str = "copy the catalog";

    async fn wait(&mut self) {
        tokio::time::sleep(self.pause).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        self.pause = CHECK_INTERVAL;
        if let Err(error) = self.copy_if_due(self.clock.now()).await {
            tracing::warn!(cause = error_chain(&error), "cannot make the daily copy; the next attempt is in an hour");
        }
    }
}

impl CatalogCopy {
    /// Returns true if the clock was wrong when the copy was made, or is wrong now.
    pub fn is_from_future(&self, now: Timestamp) -> bool {
        self.taken_at > now + DAY
    }

    fn at(path: PathBuf) -> Option<Self> {
        let name = path.file_name()?.to_str()?;
        let occasion = [DAILY, UPGRADE].into_iter().find(|occasion| name.ends_with(occasion.suffix))?;
        let time = DateTime::strptime(TIME_FORMAT, name.strip_suffix(occasion.suffix)?).ok()?;
        Some(Self { taken_at: TimeZone::UTC.to_timestamp(time).ok()?, path, occasion })
    }
}

/// Returns true if the catalog is a copy that no service has opened yet. Only then does its header name no write-ahead log.
pub fn is_unused_copy(catalog: &Path) -> bool {
    const WRITE_VERSION_OFFSET: u64 = 18;
    let mut version = [0];
    File::open(catalog).and_then(|file| file.read_exact_at(&mut version, WRITE_VERSION_OFFSET)).is_ok()
        && version == [1]
}

/// Reads all pages of a catalog, and compares its indexes with its tables. Returns the version of its schema, unless it
/// is still empty.
///
/// # Errors
/// [`StoreError::Damaged`] if SQLite finds damage.
pub async fn check(catalog: &Path) -> Result<Option<i64>, StoreError> {
    check_with(catalog, "PRAGMA integrity_check(1)").await
}

async fn check_with(catalog: &Path, pragma: &'static str) -> Result<Option<i64>, StoreError> {
    let checked = async {
        let mut connection = connect(catalog).await?;
        let finding = sqlx::query_scalar::<_, String>(pragma).fetch_one(&mut connection).await;
        let schema = sqlx::query_scalar("SELECT max(version) FROM _sqlx_migrations").fetch_one(&mut connection).await;
        connection.close().await.ok();
        match finding.during("checking the catalog")? {
            finding if finding == "ok" => Ok(schema.ok().flatten()),
            finding => Err(StoreError::Damaged(finding.lines().last().unwrap_or_default().to_owned())),
        }
    };
    checked.await.map_err(|error| match &error {
        StoreError::Query { source, .. } if error.damage().is_some() => StoreError::Damaged(source.to_string()),
        _ => error,
    })
}

/// The connection is read-only, because closing another one would merge the write-ahead log into a damaged file.
async fn connect(path: &Path) -> Result<SqliteConnection, StoreError> {
    let options = SqliteConnectOptions::new().filename(path).read_only(true).busy_timeout(BUSY_TIMEOUT);
    options.connect().await.during("opening the catalog")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};
    use triton_records::RecordKey;

    use super::*;
    use crate::{
        journal::{Change, Expect, Journal as _, SqliteJournal},
        store::{Durability, Store},
    };

    #[tokio::test]
    async fn one_copy_a_day_is_kept_for_a_week_and_has_the_latest_change() {
        let dir = tempfile::tempdir().unwrap();
        let catalog = dir.path().join("catalog.db");
        let journal = SqliteJournal::new(Store::open(&catalog, Durability::Full).await.unwrap());
        let (copies, start) =
            (CatalogCopies::beside(&catalog, Clock::default()), Timestamp::from_second(1_700_000_000).unwrap());
        for half_days in 0..19 {
            let change = Change::new().put(RecordKey::worker("a"), Expect::Anything, &json!(half_days)).unwrap();
            journal.commit(change).await.unwrap();
            copies.copy_if_due(start + DAY / 2 * half_days).await.unwrap();
        }
        let kept = copies.list().unwrap();
        let times: Vec<Timestamp> = kept.iter().map(|copy| copy.taken_at).collect();
        assert_eq!(times, [9, 8, 7, 6, 5, 4, 3].map(|days| start + DAY * days));
        let newest = Store::open(&kept[0].path, Durability::Full).await.unwrap();
        assert_eq!(newest.get::<Value>(&RecordKey::worker("a")).await.unwrap().unwrap().value, 18);
    }

    #[tokio::test]
    async fn copy_from_before_an_upgrade_expires_after_30_days_with_a_week_of_running() {
        for days in [[1, 2, 3, 4, 5, 6, 7, 30, 31].as_slice(), &[365, 366, 367, 368, 369, 370, 371]] {
            let dir = tempfile::tempdir().unwrap();
            let catalog = dir.path().join("catalog.db");
            Store::open(&catalog, Durability::Full).await.unwrap().close().await;
            let copies = CatalogCopies::beside(&catalog, Clock::default());
            let copy = copies.copy(UPGRADE, Timestamp::UNIX_EPOCH, None).await.unwrap();
            for day in days {
                assert!(copy.exists(), "before day {day}");
                copies.copy_if_due(Timestamp::UNIX_EPOCH + DAY * *day).await.unwrap();
            }
            assert!(!copy.exists());
        }
    }

    #[tokio::test]
    async fn copy_from_a_wrong_clock_is_not_the_newest() {
        let dir = tempfile::tempdir().unwrap();
        let catalog = dir.path().join("catalog.db");
        Store::open(&catalog, Durability::Full).await.unwrap().close().await;
        let copies = CatalogCopies::beside(&catalog, Clock::default());
        let next_year = Timestamp::now() + DAY * 365;
        copies.copy_if_due(next_year).await.unwrap();
        copies.copy_if_due(Timestamp::now()).await.unwrap();
        let kept = copies.list().unwrap();
        assert!(kept.len() == 2 && kept[0].taken_at < kept[1].taken_at, "{kept:?}");
    }

    #[tokio::test]
    async fn only_an_older_schema_is_copied_before_the_start() {
        let dir = tempfile::tempdir().unwrap();
        let catalog = dir.path().join("catalog.db");
        let options = SqliteConnectOptions::new().filename(&catalog).create_if_missing(true);
        let older = migrator().iter().take(3).cloned().collect();
        sqlx::migrate::Migrator::with_migrations(older).run(&mut options.connect().await.unwrap()).await.unwrap();
        let copies = CatalogCopies::beside(&catalog, Clock::default());
        copies.copy(UPGRADE, Timestamp::UNIX_EPOCH, None).await.unwrap();
        copies.before_start().await.unwrap();
        let kept = copies.list().unwrap();
        assert!(kept.len() == 1 && kept[0].taken_at > Timestamp::UNIX_EPOCH, "one copy for each schema: {kept:?}");
        assert_eq!(check(&kept[0].path).await.unwrap(), Some(3));

        fs::remove_file(&kept[0].path).unwrap();
        Store::open(&catalog, Durability::Full).await.unwrap().close().await;
        copies.before_start().await.unwrap();
        assert_eq!(copies.list().unwrap(), []);
    }
}
