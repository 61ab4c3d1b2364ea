//! Writes the bytes of a sender, with all the choices that the protocol leaves to it.

use std::collections::HashMap;

use bytes::BufMut as _;

use crate::{
    amf::{self, Value},
    chunks::FIRST_CHUNK_BYTES,
    session::{COMMAND, SET_CHUNK_SIZE},
};

pub(super) const KEY: &str = "k3yk3yk3yk3yk3yk3yk3yk3y";

pub(super) struct Sender {
    pub(super) wire: Vec<u8>,
    pub(super) repeats_extended_time: bool,
    chunk_bytes: usize,
    /// The time, the time field, the length and the type of each chunk stream's last message.
    previous: HashMap<u32, (u32, u32, usize, u8)>,
}

impl Sender {
    pub(super) fn new() -> Self {
        Self { wire: Vec::new(), repeats_extended_time: true, chunk_bytes: FIRST_CHUNK_BYTES, previous: HashMap::new() }
    }

    /// A sender that has asked to publish.
    pub(super) fn publishing(app: &str, name: &str) -> Self {
        let mut sender = Self::new();
        sender.command("connect", &[Value::object([("type", Value::text("nonprivate")), ("app", Value::text(app))])]);
        sender.command("createStream", &[Value::Null]);
        sender.command("publish", &[Value::Null, Value::text(name), Value::text("live")]);
        sender
    }

    pub(super) fn command(&mut self, name: &str, arguments: &[Value]) {
        let payload = [amf::write(&[Value::text(name), Value::Number(1.0)]), amf::write(arguments)].concat();
        self.send(3, COMMAND, 0, &payload);
    }

    pub(super) fn set_chunk_bytes(&mut self, bytes: u32) {
        self.send(2, SET_CHUNK_SIZE, 0, &bytes.to_be_bytes());
        self.chunk_bytes = bytes as usize;
    }

    pub(super) fn send(&mut self, id: u32, type_id: u8, time_ms: u32, payload: &[u8]) {
        let chunks = self.chunks(id, 3, type_id, time_ms, payload);
        self.wire.extend(chunks.concat());
    }

    /// Cuts a message into chunks. The first one has the shortest possible header, up to `format_max`.
    pub(super) fn chunks(&mut self, id: u32, format_max: u8, type_id: u8, time_ms: u32, data: &[u8]) -> Vec<Vec<u8>> {
        let previous = self.previous.get(&id).copied();
        let step_ms = time_ms.wrapping_sub(previous.map_or(0, |previous| previous.0));
        let format = format_max.min(match previous {
            None => 0,
            Some((_, _, length, kind)) if (length, kind) != (data.len(), type_id) => 1,
            Some((_, field, ..)) if field != step_ms => 2,
            Some(_) => 3,
        });
        let field = if format == 0 { time_ms } else { step_ms };
        self.previous.insert(id, (time_ms, field, data.len(), type_id));
        let mut fields = Vec::new();
        fields.put_uint(field.min(0xFF_FFFF).into(), 3);
        fields.put_uint(data.len() as u64, 3);
        fields.put_u8(type_id);
        fields.put_u32_le(1);
        let chunk = |index: usize| {
            let format = if index == 0 { format } else { 3 };
            let mut chunk = match (id.saturating_sub(64).to_le_bytes(), id) {
                (_, ..64) => vec![format << 6 | id.to_le_bytes()[0]],
                ([low, 0, ..], _) => vec![format << 6, low],
                ([low, high, ..], _) => vec![format << 6 | 1, low, high],
            };
            chunk.put_slice(&fields[..[11, 7, 3, 0][usize::from(format)]]);
            if field >= 0xFF_FFFF && (format < 3 || self.repeats_extended_time) {
                chunk.put_u32(field);
            }
            chunk.put_slice(data.chunks(self.chunk_bytes).nth(index).unwrap_or_default());
            chunk
        };
        (0..data.len().div_ceil(self.chunk_bytes).max(1)).map(chunk).collect()
    }
}

/// An FLV tag, as aggregate messages contain them.
pub(super) fn tag(type_id: u8, time_ms: u32, body: &[u8]) -> Vec<u8> {
    let mut tag = vec![type_id];
    tag.put_uint(body.len() as u64, 3);
    tag.put_u32(time_ms.rotate_left(8));
    tag.put_uint(0, 3);
    tag.put_slice(body);
    tag.put_uint(tag.len() as u64, 4);
    tag
}
