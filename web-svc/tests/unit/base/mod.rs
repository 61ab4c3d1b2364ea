//! Unit tests of `base`.

mod admission;
mod attachment;
mod etag;
mod fair_permits;
