//! The values for `If-Match`. A tag covers what people decide about a record, so the service's own work does not change it.

use serde::Serialize;

use crate::{CollectionRecord, StreamRecord, VideoRecord};

/// The number of hexadecimal digits in a tag.
const DIGITS: usize = 20;

impl VideoRecord {
    /// Covers the fields of a patch, the file, the cuts, the preview image and the deletion.
    pub fn etag(&self) -> String {
        let chosen_time = self.is_time_chosen.then_some(self.recorded_at);
        let details = (&self.title, &self.description, &self.tags, chosen_time, &self.chosen_poster);
        let audience = (self.visibility, &self.access, self.collection, self.available_from, self.available_until);
        let is_hand_in_released = self.hand_in.as_ref().map(|hand_in| hand_in.is_released);
        let release = (self.is_released, is_hand_in_released, self.needs_review, self.in_channel, self.deleted_at);
        let downloads = (self.downloads_off, self.offered_file);
        let switches = (self.allow_comments, self.public_comments, self.slides_hidden);
        let file = self.file_in_work();
        let cuts = self.cuts.as_ref().map(|cuts| &cuts.keep);
        let content = (file.upload, &file.file_name, file.keeps_sound, cuts);
        tag_of(&(self.id, details, audience, release, downloads, switches, content))
    }
}

impl CollectionRecord {
    /// Covers the fields of a patch.
    pub fn etag(&self) -> String {
        let details = (&self.title, &self.description, self.order, self.cover);
        let audience = (self.visibility, &self.access, &self.editors, self.in_channel);
        let times = (self.due_at, self.available_until, self.delete_on);
        let switches = (self.attendance_since, self.allow_comments, self.is_archived);
        tag_of(&(self.id, details, audience, times, switches))
    }
}

impl StreamRecord {
    /// Covers the fields of a patch.
    pub fn etag(&self) -> String {
        let audience = (self.visibility, &self.access, self.collection, self.in_channel);
        tag_of(&(self.id, &self.title, audience, self.live_captions, self.low_latency, self.starts_at))
    }
}

fn tag_of(decisions: &impl Serialize) -> String {
    let json = serde_json::to_vec(decisions).expect("the fields of a record can be serialized");
    format!("\"{}\"", &blake3::hash(&json).to_hex()[..DIGITS])
}
