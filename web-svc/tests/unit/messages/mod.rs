//! Unit tests of `messages`.

mod address_rule;
mod mail_failure;
mod trouble;
