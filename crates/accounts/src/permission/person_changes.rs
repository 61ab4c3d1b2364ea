//! Compares a person before and after a change, as [`triton_records::audience`] does for videos and collections.

use jiff::Timestamp;
use triton_records::{
    Enrolment,
    audience::{Memberships, Principal},
};

use crate::records::UserRecord;

impl UserRecord {
    /// Ends the person's earlier grants if they have lost something since `before`, and notes the groups that they have joined.
    pub(crate) fn follow_change(&mut self, before: &Self, now: Timestamp) {
        let is_demoted = self.role < before.role || (self.disabled && !before.disabled);
        if is_demoted || !self.memberships().contain(&before.memberships()) {
            self.access_epoch += 1;
        }
        if before.disabled && !self.disabled {
            self.returned_at = Some(now);
        }
        self.joined_at.retain(|group, _| self.groups.contains(group));
        for group in self.groups.iter().filter(|group| !before.groups.contains(group)) {
            self.joined_at.entry(group.clone()).or_insert(now);
        }
    }

    /// Adds the new name of one of the person's groups. They have not joined anything by this.
    pub(crate) fn add_group_name(&mut self, old: &str, new: &str) {
        if !self.groups.iter().any(|group| group == new) {
            self.joined_at.insert(new.to_owned(), self.member_since(old));
            self.groups.push(new.to_owned());
            self.groups.sort();
        }
    }

    fn member_since(&self, group: &str) -> Timestamp {
        self.joined_at.get(group).copied().unwrap_or(self.created_at)
    }

    pub(crate) fn memberships(&self) -> Memberships {
        let of_account = [Principal::Person(self.id), Principal::Accounts].map(|who| (who, self.created_at));
        let of_groups = self.groups.iter().map(|group| (Principal::Group(group), self.member_since(group)));
        let of_courses = self.courses.iter().flat_map(Enrolment::memberships);
        let all = of_account.into_iter().chain(of_groups).chain(of_courses);
        all.map(|(who, since)| (who, self.returned_at.map_or(since, |returned_at| returned_at.max(since)))).collect()
    }
}
