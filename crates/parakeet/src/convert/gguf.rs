//! Writes the front of a file in GGUF 3, a format that the project ggml specifies.

use triton_speech_core::encoding::Encoding;

/// The data and each tensor in it begin at a multiple of this.
pub(super) const ALIGNMENT: usize = 32;

/// The engine accepts each key in only one type.
pub(super) enum Value {
    Number(u32),
    Float(f32),
    Text(String),
    Numbers(Vec<i32>),
    Texts(Vec<String>),
}

pub(super) struct Tensor {
    pub(super) name: String,
    /// The outermost dimension comes first.
    pub(super) shape: Vec<usize>,
    pub(super) encoding: Encoding,
}

/// The numbers of the types of values.
enum Kind {
    U32 = 4,
    I32 = 5,
    F32 = 6,
    Text = 8,
    Array = 9,
}

impl Tensor {
    pub(super) fn bytes(&self) -> usize {
        self.encoding.bytes(self.shape.iter().product())
    }
}

/// Everything before the data of the first tensor.
pub(super) fn front<'a>(keys: &[(&str, Value)], tensors: impl ExactSizeIterator<Item = &'a Tensor>) -> Vec<u8> {
    let mut front = Front(b"GGUF".to_vec());
    front.number(3).size(tensors.len()).size(keys.len());
    for (key, value) in keys {
        front.text(key).value(value);
    }
    let mut offset = 0;
    for tensor in tensors {
        front.text(&tensor.name).number(u32::try_from(tensor.shape.len()).unwrap_or(u32::MAX));
        for &size in tensor.shape.iter().rev() {
            front.size(size);
        }
        front.number(tensor.encoding as u32).size(offset);
        offset += tensor.bytes().next_multiple_of(ALIGNMENT);
    }
    let mut bytes = front.0;
    bytes.resize(bytes.len().next_multiple_of(ALIGNMENT), 0);
    bytes
}

struct Front(Vec<u8>);

impl Front {
    fn value(&mut self, value: &Value) -> &mut Self {
        match value {
            Value::Number(number) => self.kind(Kind::U32).number(*number),
            Value::Float(float) => self.kind(Kind::F32).number(float.to_bits()),
            Value::Text(text) => self.kind(Kind::Text).text(text),
            Value::Numbers(numbers) => {
                self.kind(Kind::Array).kind(Kind::I32).size(numbers.len());
                numbers.iter().fold(self, |front, number| front.number(number.cast_unsigned()))
            }
            Value::Texts(texts) => {
                self.kind(Kind::Array).kind(Kind::Text).size(texts.len());
                texts.iter().fold(self, |front, text| front.text(text))
            }
        }
    }

    fn kind(&mut self, kind: Kind) -> &mut Self {
        self.number(kind as u32)
    }

    fn number(&mut self, number: u32) -> &mut Self {
        self.0.extend(number.to_le_bytes());
        self
    }

    fn size(&mut self, size: usize) -> &mut Self {
        self.0.extend((size as u64).to_le_bytes());
        self
    }

    fn text(&mut self, text: &str) -> &mut Self {
        self.size(text.len()).0.extend(text.as_bytes());
        self
    }
}
