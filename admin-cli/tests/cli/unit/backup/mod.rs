//! Unit tests of `backup`.

mod age_stream;
mod destination;
mod key_file;
