//! The state of this layer.

use std::{ops::Deref, sync::Arc};

use super::{mail::smtp::Smtp, webhooks::sender::Sender};
use crate::{base::state::Shared, teaching::Teaching};

pub type Messages = Shared<MessagesParts>;

#[derive(Clone)]
pub struct MessagesParts {
    pub(crate) teaching: Teaching,
    /// The mail server, if there is one.
    pub(crate) smtp: Option<Arc<Smtp>>,
    /// Sends the requests of webhooks.
    pub(crate) webhooks: Sender,
}

impl Deref for MessagesParts {
    type Target = Teaching;

    fn deref(&self) -> &Teaching {
        &self.teaching
    }
}
