//! The part of AMF0, the encoding of commands, that a receiver needs.

use bytes::{Buf as _, BufMut as _};

const NUMBER: u8 = 0;
const BOOLEAN: u8 = 1;
const STRING: u8 = 2;
const OBJECT: u8 = 3;
const NULL: u8 = 5;
const UNDEFINED: u8 = 6;
const ECMA_ARRAY: u8 = 8;
const OBJECT_END: u8 = 9;
const STRICT_ARRAY: u8 = 10;
const DATE: u8 = 11;
const LONG_STRING: u8 = 12;

const DEPTH_MAX: usize = 8;

/// It has no `Debug`, because a text may be a key.
pub(crate) enum Value<'a> {
    Number(f64),
    Text(&'a [u8]),
    Object(Vec<(&'a [u8], Value<'a>)>),
    /// Also stands for the values that no command needs.
    Null,
}

/// Reads values up to the first one that is damaged or unsupported, such as a reference or AMF3.
pub(crate) fn read(mut rest: &[u8]) -> Vec<Value<'_>> {
    std::iter::from_fn(|| value(&mut rest, 0)).collect()
}

fn value<'a>(rest: &mut &'a [u8], depth: usize) -> Option<Value<'a>> {
    if depth > DEPTH_MAX {
        return None;
    }
    match rest.try_get_u8().ok()? {
        NUMBER => rest.try_get_f64().ok().map(Value::Number),
        STRING => short_text(rest).map(Value::Text),
        LONG_STRING => {
            let length = rest.try_get_u32().ok()?;
            rest.split_off(..length as usize).map(Value::Text)
        }
        OBJECT => Some(object(rest, depth)),
        ECMA_ARRAY => rest.split_off(..4).map(|_| object(rest, depth)),
        STRICT_ARRAY => {
            let count = rest.try_get_u32().ok()?;
            (0..count).all(|_| value(rest, depth + 1).is_some()).then_some(Value::Null)
        }
        BOOLEAN => rest.split_off(..1).map(|_| Value::Null),
        DATE => rest.split_off(..10).map(|_| Value::Null),
        NULL | UNDEFINED => Some(Value::Null),
        _ => None,
    }
}

/// Keeps the fields before a damaged one, because some encoders omit the end of an object.
fn object<'a>(rest: &mut &'a [u8], depth: usize) -> Value<'a> {
    let mut fields = Vec::new();
    while let Some(name) = short_text(rest) {
        if let ([], Some(after)) = (name, rest.strip_prefix(&[OBJECT_END])) {
            *rest = after;
            return Value::Object(fields);
        }
        let Some(value) = value(rest, depth + 1) else { break };
        fields.push((name, value));
    }
    *rest = &[];
    Value::Object(fields)
}

fn short_text<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = rest.try_get_u16().ok()?;
    rest.split_off(..usize::from(length))
}

pub(crate) fn write(values: &[Value]) -> Vec<u8> {
    let mut output = Vec::new();
    for value in values {
        value.write(&mut output);
    }
    output
}

impl<'a> Value<'a> {
    pub(crate) fn text(text: &'a str) -> Self {
        Self::Text(text.as_bytes())
    }

    pub(crate) fn object(fields: impl IntoIterator<Item = (&'a str, Self)>) -> Self {
        Self::Object(fields.into_iter().map(|(name, value)| (name.as_bytes(), value)).collect())
    }

    pub(crate) fn field(&self, name: &str) -> Option<&Self> {
        let Self::Object(fields) = self else { return None };
        fields.iter().find(|field| field.0 == name.as_bytes()).map(|field| &field.1)
    }

    fn write(&self, output: &mut Vec<u8>) {
        match self {
            Self::Number(number) => {
                output.put_u8(NUMBER);
                output.put_f64(*number);
            }
            Self::Text(text) => {
                output.put_u8(STRING);
                write_short_text(text, output);
            }
            Self::Object(fields) => {
                output.put_u8(OBJECT);
                for (name, value) in fields {
                    write_short_text(name, output);
                    value.write(output);
                }
                output.put_slice(&[0, 0, OBJECT_END]);
            }
            Self::Null => output.put_u8(NULL),
        }
    }
}

fn write_short_text(text: &[u8], output: &mut Vec<u8>) {
    let length = u16::try_from(text.len()).unwrap_or(u16::MAX);
    output.put_u16(length);
    output.put_slice(&text[..length.into()]);
}
