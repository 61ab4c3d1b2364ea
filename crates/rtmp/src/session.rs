//! The conversation after the handshake, without I/O: bytes arrive in `input`, and answers collect in `output`.

use bytes::{Buf as _, Bytes, BytesMut};

use crate::{
    COMMAND_BYTES_MAX, Kind, MESSAGE_BYTES_MAX, Message, RtmpError,
    amf::{self, Value},
    chunks::{ChunkReader, Packet, get_u24},
};

pub(crate) const SET_CHUNK_SIZE: u8 = 1;
pub(crate) const ABORT: u8 = 2;
pub(crate) const ACKNOWLEDGEMENT: u8 = 3;
pub(crate) const USER_CONTROL: u8 = 4;
pub(crate) const WINDOW_SIZE: u8 = 5;
const PEER_BANDWIDTH: u8 = 6;
pub(crate) const AUDIO: u8 = 8;
pub(crate) const VIDEO: u8 = 9;
const AMF3_COMMAND: u8 = 17;
pub(crate) const COMMAND: u8 = 20;
pub(crate) const AGGREGATE: u8 = 22;

const STREAM_BEGIN: [u8; 2] = [0, 0];
const PING: [u8; 2] = [0, 6];
const PONG: [u8; 2] = [0, 7];
const DYNAMIC_LIMIT: u8 = 2;

const CONTROL_CHUNK_STREAM: u8 = 2;
const COMMAND_CHUNK_STREAM: u8 = 3;
/// The id that `createStream` returns.
const STREAM_ID: u32 = 1;
/// Every answer fits into one chunk of this size. ffmpeg adopts it for its own chunks.
const CHUNK_BYTES: u32 = 4096;
const WINDOW_BYTES: u32 = 5_000_000;
/// ffmpeg cuts longer descriptions, or drops them.
const DESCRIPTION_BYTES_MAX: usize = 255;

/// A message that the session cannot handle alone.
pub(crate) enum Event {
    Publish { key: String },
    Play,
    Media(Message),
    Goodbye,
}

pub(crate) struct Session {
    pub(crate) input: BytesMut,
    pub(crate) output: BytesMut,
    pub(crate) chunks: ChunkReader,
    /// The last part of the address, from `connect`.
    app: Option<String>,
    /// The stream on which the client has asked to publish or to play.
    stream_id: u32,
    /// The tags of an aggregate message that are still to be returned, and the shift of their times.
    aggregate: (Bytes, u32),
    /// The sender expects an acknowledgement after this many bytes.
    window_bytes: Option<u32>,
    received_bytes: u64,
    acknowledged_bytes: u64,
}

impl Session {
    pub(crate) fn new() -> Self {
        Self {
            input: BytesMut::new(),
            output: BytesMut::new(),
            chunks: ChunkReader::new(),
            app: None,
            stream_id: STREAM_ID,
            aggregate: (Bytes::new(), 0),
            window_bytes: None,
            received_bytes: 0,
            acknowledged_bytes: 0,
        }
    }

    /// Returns `None` if it needs more input.
    pub(crate) fn next_event(&mut self) -> Result<Option<Event>, RtmpError> {
        loop {
            let packet = match self.next_of_aggregate()? {
                Some(packet) if packet.type_id != AUDIO && packet.type_id != VIDEO => continue,
                Some(packet) => Some(packet),
                None => self.chunks.read(&mut self.input)?,
            };
            let Some(packet) = packet else { return Ok(None) };
            if let Some(event) = self.handle(packet)? {
                return Ok(Some(event));
            }
        }
    }

    /// Acknowledges only if the sender has asked for it. ffmpeg does not ask, and closes its socket without reading.
    /// An acknowledgement would then reset the connection, and the end of the broadcast would be lost.
    pub(crate) fn count_received(&mut self, bytes: usize) {
        self.received_bytes += bytes as u64;
        // A sender may stop at the end of its window, so answer in the middle.
        if self.window_bytes.is_some_and(|window| self.received_bytes - self.acknowledged_bytes >= (window / 2).into())
        {
            self.acknowledged_bytes = self.received_bytes;
            self.send_control(ACKNOWLEDGEMENT, &[&self.received_bytes.to_be_bytes()[4..]]);
        }
    }

    pub(crate) fn admit(&mut self) {
        self.chunks.message_bytes_max = MESSAGE_BYTES_MAX;
        self.send_control(USER_CONTROL, &[&STREAM_BEGIN, &self.stream_id.to_be_bytes()]);
        self.send_status("status", "NetStream.Publish.Start", "The broadcast has begun.");
    }

    pub(crate) fn send_status(&mut self, level: &str, code: &str, description: &str) {
        let status = Value::object(status(level, code, description));
        self.send_command(self.stream_id, &[Value::text("onStatus"), Value::Number(0.0), Value::Null, status]);
    }

    fn handle(&mut self, packet: Packet) -> Result<Option<Event>, RtmpError> {
        let Packet { type_id, stream_id, timestamp_ms, payload } = packet;
        let number = || (&payload[..]).try_get_u32().map_err(|_| RtmpError::Invalid("a control message is too short"));
        match type_id {
            AUDIO | VIDEO if !payload.is_empty() => {
                let kind = if type_id == AUDIO { Kind::Audio } else { Kind::Video };
                return Ok(Some(Event::Media(Message { kind, timestamp_ms, payload })));
            }
            AGGREGATE => {
                let first_ms = first_tag(&payload).map_or(0, |(_, time_ms, _)| time_ms);
                self.aggregate = (payload, timestamp_ms.wrapping_sub(first_ms));
            }
            COMMAND => return self.handle_command(stream_id, &payload),
            // After one more byte, senders use AMF0 here, too.
            AMF3_COMMAND => return self.handle_command(stream_id, payload.strip_prefix(&[0]).unwrap_or(&payload)),
            SET_CHUNK_SIZE if number()? == 0 => return Err(RtmpError::Invalid("the chunk size is 0")),
            SET_CHUNK_SIZE => self.chunks.chunk_bytes = number()? as usize,
            ABORT => self.chunks.abort(number()?),
            WINDOW_SIZE => self.window_bytes = Some(number()?).filter(|bytes| *bytes > 0),
            USER_CONTROL if payload.len() == 6 && payload.starts_with(&PING) => {
                self.send_control(USER_CONTROL, &[&PONG, &payload[2..]]);
            }
            // This includes metadata, which senders often omit or misstate.
            _ => {}
        }
        Ok(None)
    }

    fn handle_command(&mut self, stream_id: u32, payload: &[u8]) -> Result<Option<Event>, RtmpError> {
        if payload.len() > COMMAND_BYTES_MAX {
            return Err(RtmpError::TooLong { bytes: payload.len(), bytes_max: COMMAND_BYTES_MAX });
        }
        let values = amf::read(payload);
        let [Value::Text(name), Value::Number(transaction), arguments @ ..] = &values[..] else { return Ok(None) };
        match (*name, &self.app) {
            (b"connect", None) => {
                self.app = Some(last_part(arguments.first().and_then(|options| options.field("app"))));
                self.answer_connect(*transaction);
            }
            (_, None) => return Err(RtmpError::Invalid("the first command is not connect")),
            (b"createStream", _) => self.send_result(*transaction, Value::Number(STREAM_ID.into())),
            (b"releaseStream", _) => self.send_result(*transaction, Value::Null),
            // Some hardware encoders wait for this answer.
            (b"FCPublish", _) => {
                let status = Value::object(status("status", "NetStream.Publish.Start", ""));
                self.send_command(0, &[Value::text("onFCPublish"), Value::Number(0.0), Value::Null, status]);
            }
            (b"publish", Some(app)) => {
                // An encoder may have the key at the end of its address, and a fixed name such as `stream1` or none.
                let name = last_part(arguments.get(1));
                let key = if name.len() >= app.len() { name } else { app.clone() };
                self.stream_id = stream_id;
                return Ok(Some(Event::Publish { key }));
            }
            (b"play", _) => {
                self.stream_id = stream_id;
                return Ok(Some(Event::Play));
            }
            (b"FCUnpublish" | b"deleteStream" | b"closeStream", _) => return Ok(Some(Event::Goodbye)),
            _ => {}
        }
        Ok(None)
    }

    fn answer_connect(&mut self, transaction: f64) {
        self.send_control(WINDOW_SIZE, &[&WINDOW_BYTES.to_be_bytes()]);
        self.send_control(PEER_BANDWIDTH, &[&WINDOW_BYTES.to_be_bytes(), &[DYNAMIC_LIMIT]]);
        self.send_control(SET_CHUNK_SIZE, &[&CHUNK_BYTES.to_be_bytes()]);
        // Encoders expect these values, which all servers copy from Adobe's.
        let server = Value::object([("fmsVer", Value::text("FMS/3,0,1,123")), ("capabilities", Value::Number(31.0))]);
        let status = status("status", "NetConnection.Connect.Success", "Connected.");
        let status = Value::object(status.into_iter().chain([("objectEncoding", Value::Number(0.0))]));
        self.send_command(0, &[Value::text("_result"), Value::Number(transaction), server, status]);
    }

    fn next_of_aggregate(&mut self) -> Result<Option<Packet>, RtmpError> {
        let (tags, shift_ms) = &mut self.aggregate;
        if tags.is_empty() {
            *tags = Bytes::new();
            return Ok(None);
        }
        let (type_id, time_ms, body) = first_tag(tags).ok_or(RtmpError::Invalid("an aggregate message is cut off"))?;
        // A slice would keep the memory of the whole aggregate.
        let payload = Bytes::copy_from_slice(body);
        tags.advance(tags.len().min(TAG_OVERHEAD_BYTES + payload.len()));
        Ok(Some(Packet { type_id, stream_id: STREAM_ID, timestamp_ms: time_ms.wrapping_add(*shift_ms), payload }))
    }

    /// The transaction 0 expects no answer.
    fn send_result(&mut self, transaction: f64, result: Value) {
        if transaction != 0.0 {
            self.send_command(0, &[Value::text("_result"), Value::Number(transaction), Value::Null, result]);
        }
    }

    fn send_command(&mut self, stream_id: u32, values: &[Value]) {
        Packet::write(&mut self.output, COMMAND_CHUNK_STREAM, COMMAND, stream_id, &amf::write(values));
    }

    fn send_control(&mut self, type_id: u8, fields: &[&[u8]]) {
        Packet::write(&mut self.output, CONTROL_CHUNK_STREAM, type_id, 0, &fields.concat());
    }
}

fn status<'a>(level: &'a str, code: &'a str, description: &'a str) -> [(&'a str, Value<'a>); 3] {
    let description = &description[..description.floor_char_boundary(DESCRIPTION_BYTES_MAX)];
    [("level", Value::text(level)), ("code", Value::text(code)), ("description", Value::text(description))]
}

/// The last part of a path, without a query and without the spaces that come with copying.
fn last_part(path: Option<&Value>) -> String {
    let Some(Value::Text(path)) = path else { return String::new() };
    let path = String::from_utf8_lossy(path);
    let parts = path.split('?').next().unwrap_or_default().rsplit('/');
    let mut parts = parts.map(|part| part.trim_matches(|letter: char| letter.is_whitespace() || letter.is_control()));
    parts.find(|part| !part.is_empty()).unwrap_or_default().to_owned()
}

/// An FLV tag has a header of 11 bytes, and its length follows it in 4 bytes.
const TAG_OVERHEAD_BYTES: usize = 15;

/// The type, the time and the body of the first FLV tag.
fn first_tag(mut rest: &[u8]) -> Option<(u8, u32, &[u8])> {
    let (type_id, length) = (rest.try_get_u8().ok()?, get_u24(&mut rest)?);
    let time_ms = get_u24(&mut rest)? | u32::from(rest.try_get_u8().ok()?) << 24;
    Some((type_id, time_ms, rest.get(3..3 + length as usize)?))
}
