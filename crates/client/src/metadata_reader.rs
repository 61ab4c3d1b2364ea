//! Reads and checks a metadata file line by line.

use std::borrow::Cow;

use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt};
use triton_api::{
    RecordKind,
    metadata::{
        BACKUP_FORMAT, FORMAT, LINE_BYTES_MAX, MetadataFileError, MetadataHeader, MetadataRecord, MetadataTrailer,
        Order, VERSION, is_key,
    },
    record_kind::Exported,
};

/// Reads a metadata file. It only keeps one line in memory.
///
/// The records are complete and unaltered only if [`Self::next`] has finally returned `None`.
#[derive(Debug)]
pub struct MetadataReader<R> {
    source: R,
    format: &'static str,
    line: Vec<u8>,
    number: u64,
    records: u64,
    hasher: blake3::Hasher,
    last: Option<Order>,
    trailer: Option<MetadataTrailer>,
}

#[derive(Deserialize)]
struct Preamble<'a> {
    #[serde(borrow)]
    format: Cow<'a, str>,
    v: u32,
}

/// A record or the last line.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Line<'a> {
    #[serde(borrow)]
    key: Option<Cow<'a, str>>,
    #[serde(borrow)]
    value: Option<&'a RawValue>,
    records: Option<u64>,
    blake3: Option<String>,
}

impl<R: AsyncBufRead + Unpin + Send> MetadataReader<R> {
    /// Reads the first line.
    ///
    /// # Errors
    /// Returns an error if the file is not a metadata export, or was written by a newer version.
    pub async fn open(source: R) -> Result<(MetadataHeader, Self), MetadataFileError> {
        Self::open_as(source, FORMAT).await
    }

    /// Like [`Self::open`], for [`FORMAT`] or [`BACKUP_FORMAT`].
    pub async fn open_as(source: R, format: &'static str) -> Result<(MetadataHeader, Self), MetadataFileError> {
        let mut reader = Self {
            source,
            format,
            line: Vec::new(),
            number: 0,
            records: 0,
            hasher: blake3::Hasher::new(),
            last: None,
            trailer: None,
        };
        match reader.read_line().await {
            Ok(true) => {}
            Err(error @ MetadataFileError::Read(_)) => return Err(error),
            Ok(false) if reader.starts_with_our_format() => return Err(MetadataFileError::Cut { records: 0 }),
            Ok(false) | Err(_) => return Err(MetadataFileError::Foreign),
        }
        let preamble = serde_json::from_slice::<Preamble<'_>>(&reader.line);
        match preamble.map_err(|_| MetadataFileError::Foreign)? {
            Preamble { format, .. } if format != reader.format => return Err(MetadataFileError::Foreign),
            Preamble { v, .. } if v > VERSION => return Err(MetadataFileError::Newer { found: v }),
            Preamble { .. } => {}
        }
        let header = serde_json::from_slice(&reader.line).map_err(|error| reader.malformed(&error))?;
        reader.hasher.update(&reader.line);
        Ok((header, reader))
    }

    /// The next record. Returns `None` after the last line, when the whole file has been checked.
    ///
    /// # Errors
    /// Returns the first problem found.
    pub async fn next(&mut self) -> Result<Option<MetadataRecord>, MetadataFileError> {
        if self.trailer.is_some() {
            return Ok(None);
        }
        if !self.read_line().await? {
            return Err(MetadataFileError::Cut { records: self.records });
        }
        let line: Line<'_> = serde_json::from_slice(&self.line).map_err(|error| self.malformed(&error))?;
        match line {
            Line { key: Some(key), value: Some(value), records: None, blake3: None } => {
                let record = MetadataRecord { key: key.into_owned(), value: value.to_owned() };
                self.check_record(&record)?;
                Ok(Some(record))
            }
            Line { key: None, value: None, records: Some(records), blake3: Some(blake3) } => {
                self.end(MetadataTrailer { records, blake3 }).await?;
                Ok(None)
            }
            Line { .. } => Err(self.malformed(&"it is neither a record nor the last line")),
        }
    }

    /// The bytes of the last line that was read, including its end.
    pub fn line(&self) -> &[u8] {
        &self.line
    }

    /// Number of records read so far.
    pub fn records(&self) -> u64 {
        self.records
    }

    /// The last line of the file, after it has been read and verified.
    pub fn trailer(&self) -> Option<&MetadataTrailer> {
        self.trailer.as_ref()
    }

    fn starts_with_our_format(&self) -> bool {
        self.line.starts_with(format!("{{\"format\":\"{}\"", self.format).as_bytes())
    }

    fn check_record(&mut self, record: &MetadataRecord) -> Result<(), MetadataFileError> {
        let kind = RecordKind::of(&record.key);
        let is_allowed = if self.format == BACKUP_FORMAT {
            kind.is_backed_up() || record.key.starts_with(triton_api::rest::certificate::AUTHORITY_RECORDS)
        } else {
            kind.exported() != Exported::Never
        };
        if !is_key(&record.key) || !is_allowed {
            return Err(self.malformed(&"no record of this name can be imported"));
        }
        let position = Order::of(&record.key);
        if self.last.as_ref().is_some_and(|last| *last >= position) {
            return Err(MetadataFileError::OutOfOrder { line: self.number, key: record.key.clone() });
        }
        self.last = Some(position);
        self.records += 1;
        self.hasher.update(&self.line);
        Ok(())
    }

    async fn end(&mut self, trailer: MetadataTrailer) -> Result<(), MetadataFileError> {
        if trailer.records != self.records {
            return Err(MetadataFileError::Miscounted { found: self.records, expected: trailer.records });
        }
        if trailer.blake3 != self.hasher.finalize().to_hex().as_str() {
            return Err(MetadataFileError::Altered);
        }
        if !self.source.fill_buf().await?.is_empty() {
            return Err(MetadataFileError::Trailing);
        }
        self.trailer = Some(trailer);
        Ok(())
    }

    /// Reads a whole line. Returns false if the file ends before or within the line.
    async fn read_line(&mut self) -> Result<bool, MetadataFileError> {
        self.line.clear();
        self.number += 1;
        (&mut self.source).take(LINE_BYTES_MAX as u64).read_until(b'\n', &mut self.line).await?;
        if self.line.len() == LINE_BYTES_MAX && !self.line.ends_with(b"\n") {
            return Err(MetadataFileError::LineTooLong { line: self.number });
        }
        Ok(self.line.ends_with(b"\n"))
    }

    fn malformed(&self, reason: &impl ToString) -> MetadataFileError {
        MetadataFileError::Malformed { line: self.number, reason: reason.to_string() }
    }
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;
    use triton_api::{
        Epoch,
        metadata::Writer,
        rest::layout::{Layout, LayoutRecord},
    };

    use super::*;

    fn header() -> MetadataHeader {
        let epoch = Epoch::new(3);
        let layout = Layout {
            epoch,
            replicas: 1,
            nodes: Vec::new(),
            table: Vec::new(),
            digest: String::new(),
            rest: triton_api::UnknownFields::new(),
        };
        MetadataHeader {
            history: None,
            format: FORMAT.to_owned(),
            v: VERSION,
            revision: 7,
            exported_at: jiff::Timestamp::UNIX_EPOCH,
            layout: LayoutRecord::settled(layout),
        }
    }

    fn file(records: &[(&str, &str)]) -> String {
        let (mut writer, mut out) = (Writer::default(), BytesMut::new());
        writer.header(&header(), &mut out).unwrap();
        for (key, value) in records {
            writer.record(key, value, &mut out).unwrap();
        }
        writer.trailer(&mut out).unwrap();
        String::from_utf8(out.to_vec()).unwrap()
    }

    async fn read(text: &str) -> Result<Vec<(String, String)>, MetadataFileError> {
        let (found, mut reader) = MetadataReader::open(text.as_bytes()).await?;
        assert_eq!(found, header());
        let mut records = Vec::new();
        while let Some(record) = reader.next().await? {
            records.push((record.key, record.value.get().to_owned()));
        }
        assert!(reader.trailer().is_some() && reader.next().await.unwrap().is_none());
        Ok(records)
    }

    const RECORDS: [(&str, &str); 3] =
        [("plan/a", r#"{"v": 1,  "x":1.50}"#), ("video/a", r#"{"title":"a \"b\" \u00e4"}"#), ("job/a", "{}")];

    #[tokio::test]
    async fn records_are_returned_exactly_as_written() {
        let records = read(&file(&RECORDS)).await.unwrap();
        let expected = RECORDS.map(|(key, value)| (key.to_owned(), value.to_owned()));
        assert_eq!(records, expected);
        assert_eq!(read(&file(&[])).await.unwrap(), []);
    }

    #[tokio::test]
    async fn a_truncated_file_is_refused() {
        let whole = file(&RECORDS);
        for end in 0..whole.len() {
            let error = read(&whole[..end]).await.unwrap_err();
            let is_expected = match error {
                MetadataFileError::Foreign => end < "{\"format\":\"\"".len() + FORMAT.len(),
                MetadataFileError::Cut { records } => records <= 3,
                _ => false,
            };
            assert!(is_expected, "{end}: {error}");
        }
    }

    #[tokio::test]
    async fn a_file_with_one_altered_bit_is_refused() {
        let whole = file(&RECORDS);
        for at in 0..whole.len() {
            for bit in [0x01, 0x20] {
                let mut bytes = whole.clone().into_bytes();
                bytes[at] ^= bit;
                let read_all = async {
                    let (_, mut reader) = MetadataReader::open(bytes.as_slice()).await?;
                    while reader.next().await?.is_some() {}
                    Ok::<_, MetadataFileError>(())
                };
                assert!(read_all.await.is_err(), "byte {at}, bit {bit}");
            }
        }
    }

    #[tokio::test]
    async fn errors_describe_the_problem() {
        let whole = file(&RECORDS);
        let cases = [
            (String::new(), "not metadata exported"),
            ("{\"a\":1}\n".to_owned(), "not metadata exported"),
            ("\0\0ftypisom".repeat(300_000), "not metadata exported"),
            (whole.replace("\"v\":1,\"rev", "\"v\":2,\"rev"), "newer version"),
            (whole.replace("1.50", "1.51"), "checksum"),
            (whole.replace("job/a", "worker/a"), "no record of this name"),
            (whole.replace("job/a", "plan/b"), "plan/b is not in its place"),
            (whole.replace("job/a", "video/a"), "video/a is not in its place"),
            (whole.replace("\"records\":3", "\"records\":4"), "should be 4"),
            (format!("{whole}{whole}"), "after the last line"),
            (whole.replace("{}", &format!("\"{}\"", "x".repeat(LINE_BYTES_MAX))), "is longer than"),
        ];
        for (text, part) in cases {
            let error = read(&text).await.unwrap_err().to_string();
            assert!(error.contains(part), "{part}: {error}");
        }
    }
}
