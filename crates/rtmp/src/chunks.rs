//! RTMP cuts messages into chunks, and interleaves the chunks of several *chunk streams*. A chunk's header omits the
//! fields that equal those of the previous message on its chunk stream.

use std::collections::BTreeMap;

use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};

use crate::{COMMAND_BYTES_MAX, RtmpError};

/// Both sides use this size until they announce another one.
pub(crate) const FIRST_CHUNK_BYTES: usize = 128;
/// Senders use about five.
const CHUNK_STREAMS_MAX: usize = 64;
/// A time field with this value says that the real one follows the header, in 32 bits.
const EXTENDED_TIME: u32 = 0xFF_FFFF;

/// A complete message of any type.
#[derive(Clone)]
pub(crate) struct Packet {
    pub(crate) type_id: u8,
    pub(crate) stream_id: u32,
    pub(crate) timestamp_ms: u32,
    pub(crate) payload: Bytes,
}

impl Packet {
    /// Appends a message that fits into one chunk, with the time 0.
    pub(crate) fn write(output: &mut BytesMut, chunk_stream: u8, type_id: u8, stream_id: u32, payload: &[u8]) {
        output.put_u8(chunk_stream);
        output.put_uint(0, 3);
        output.put_uint(payload.len() as u64, 3);
        output.put_u8(type_id);
        output.put_u32_le(stream_id);
        output.put_slice(payload);
    }
}

/// Joins chunks into messages. Unfinished messages hold at most twice `message_bytes_max`.
pub(crate) struct ChunkReader {
    pub(crate) chunk_bytes: usize,
    pub(crate) message_bytes_max: usize,
    streams: BTreeMap<u32, ChunkStream>,
    /// The chunk stream of the chunk that is arriving, and the number of its missing bytes.
    open_chunk: Option<(u32, usize)>,
    /// False after the sender has once omitted an extended time.
    may_repeat_time: bool,
}

#[derive(Default)]
struct ChunkStream {
    header: Header,
    unfinished: Option<Vec<u8>>,
}

#[derive(Clone, Copy, Default)]
struct Header {
    timestamp_ms: u32,
    /// The last time field. A message without one is this much later than the previous message.
    step_ms: u32,
    is_extended: bool,
    length: usize,
    type_id: u8,
    stream_id: u32,
}

impl ChunkReader {
    pub(crate) fn new() -> Self {
        Self {
            chunk_bytes: FIRST_CHUNK_BYTES,
            message_bytes_max: COMMAND_BYTES_MAX,
            streams: BTreeMap::new(),
            open_chunk: None,
            may_repeat_time: true,
        }
    }

    /// Consumes input up to the end of the next message. After `None`, at most an incomplete header is left.
    pub(crate) fn read(&mut self, input: &mut BytesMut) -> Result<Option<Packet>, RtmpError> {
        loop {
            if self.open_chunk.is_none() {
                self.open_chunk = self.begin_chunk(input)?;
            }
            let Some((id, missing)) = self.open_chunk.take() else { return Ok(None) };
            let ChunkStream { header, unfinished } = self.streams.entry(id).or_default();
            let payload = unfinished.get_or_insert_with(|| Vec::with_capacity(header.length));
            let arrived = missing.min(input.len());
            payload.extend_from_slice(&input[..arrived]);
            input.advance(arrived);
            if arrived < missing {
                self.open_chunk = Some((id, missing - arrived));
                return Ok(None);
            }
            if let Some(payload) = unfinished.take_if(|payload| payload.len() == header.length) {
                let Header { type_id, stream_id, timestamp_ms, .. } = *header;
                return Ok(Some(Packet { type_id, stream_id, timestamp_ms, payload: payload.into() }));
            }
        }
    }

    /// Drops the unfinished message of a chunk stream.
    pub(crate) fn abort(&mut self, id: u32) {
        if let Some(stream) = self.streams.get_mut(&id) {
            stream.unfinished = None;
        }
    }

    /// The memory of all unfinished messages.
    pub(crate) fn reserved_bytes(&self) -> usize {
        self.streams.values().filter_map(|stream| stream.unfinished.as_ref()).map(Vec::capacity).sum()
    }

    /// Consumes a header if it is complete. Returns the chunk stream, and the length of the chunk's data.
    fn begin_chunk(&mut self, input: &mut BytesMut) -> Result<Option<(u32, usize)>, RtmpError> {
        let mut rest = &input[..];
        let Some((format, id)) = format_and_id(&mut rest) else { return Ok(None) };
        if self.streams.len() >= CHUNK_STREAMS_MAX && !self.streams.contains_key(&id) {
            return Err(RtmpError::Invalid("too many chunk streams"));
        }
        let stream = self.streams.entry(id).or_default();
        let received = stream.unfinished.as_ref().map(Vec::len);
        if received.is_some() && format != 3 {
            return Err(RtmpError::Invalid("a message begins inside of another one"));
        }
        let Some(header) = stream.header.next(format, received.is_none(), &mut rest) else { return Ok(None) };
        // The specification repeats an extended time after the shortest header, but older senders do not. Only the
        // value tells it from data.
        if format == 3 && header.is_extended && self.may_repeat_time {
            let Some((time, data)) = rest.split_first_chunk() else { return Ok(None) };
            self.may_repeat_time = [header.step_ms, header.timestamp_ms].contains(&u32::from_be_bytes(*time));
            rest = if self.may_repeat_time { data } else { rest };
        }
        stream.header = header;
        input.advance(input.len() - rest.len());
        if received.is_none() {
            if header.length > self.message_bytes_max {
                return Err(RtmpError::TooLong { bytes: header.length, bytes_max: self.message_bytes_max });
            }
            if self.reserved_bytes() + header.length > 2 * self.message_bytes_max {
                return Err(RtmpError::Invalid("too many unfinished messages"));
            }
        }
        Ok(Some((id, self.chunk_bytes.min(header.length - received.unwrap_or(0)))))
    }
}

fn format_and_id(rest: &mut &[u8]) -> Option<(u8, u32)> {
    let first = rest.try_get_u8().ok()?;
    let id = match first & 0x3F {
        0 => 64 + u32::from(rest.try_get_u8().ok()?),
        1 => 64 + u32::from(rest.try_get_u16_le().ok()?),
        id => id.into(),
    };
    Some((first >> 6, id))
}

impl Header {
    /// Reads the header that follows this one. Returns `None` if it is incomplete.
    fn next(mut self, format: u8, begins_message: bool, rest: &mut &[u8]) -> Option<Self> {
        if format <= 2 {
            self.step_ms = get_u24(rest)?;
            self.is_extended = self.step_ms == EXTENDED_TIME;
        }
        if format <= 1 {
            self.length = get_u24(rest)? as usize;
            self.type_id = rest.try_get_u8().ok()?;
        }
        if format == 0 {
            self.stream_id = rest.try_get_u32_le().ok()?;
            self.timestamp_ms = 0;
        }
        if self.is_extended && format <= 2 {
            self.step_ms = rest.try_get_u32().ok()?;
        }
        if begins_message {
            self.timestamp_ms = self.timestamp_ms.wrapping_add(self.step_ms);
        }
        Some(self)
    }
}

pub(crate) fn get_u24(rest: &mut &[u8]) -> Option<u32> {
    rest.try_get_uint(3).ok()?.try_into().ok()
}
