//! Decodes a file with a password, as editors save it.

use std::io;

/// The text without its byte order mark. Notepad writes one, and PowerShell's `>` writes UTF-16.
///
/// # Errors
/// The file is neither in UTF-8 nor in UTF-16 with a mark.
pub fn decode(content: &[u8]) -> io::Result<String> {
    let utf_16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, rest) = bytes.as_chunks();
        let units: Vec<u16> = pairs.iter().copied().map(unit).collect();
        String::from_utf16(&units).ok().filter(|_| rest.is_empty())
    };
    let text = match content {
        [0xff, 0xfe, rest @ ..] => utf_16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf_16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => String::from_utf8(rest.to_vec()).ok(),
    };
    text.ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, "it is not text in UTF-8"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_from_windows_give_the_same_password() {
        let marked = "\u{feff}pä🔑ss";
        let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for content in ["pä🔑ss".as_bytes(), marked.as_bytes(), &little, &big] {
            assert_eq!(decode(content).unwrap(), "pä🔑ss");
        }
    }

    #[test]
    fn other_encodings_and_cut_files_are_refused() {
        for content in [&b"p\xe4ss"[..], b"\xff\xfea\0b", b"\xff\xfe\x3d\xd8"] {
            assert!(decode(content).unwrap_err().to_string().contains("UTF-8"), "{content:?}");
        }
    }
}
