//! Writes the mail for a letter, with the addresses and rights of this moment.

use jiff::Timestamp;
use triton_accounts::{
    Action, Identity,
    mail::{Letter, Purpose},
    may_collection,
    records::UserRecord,
};
use triton_api::{CollectionId, InvitationId, LinkId, UserId, rest::mail::route};
use triton_http::{ApiError, PublicUrl};
use triton_metadata::store::NoticeWindow;

use super::layout::{Block, Mail};
use crate::{
    base::catalogue::Catalogue,
    library::links::hand_ins,
    messages::{Messages, notices::reading},
};

pub(super) struct Writer<'a> {
    pub(super) app: &'a Messages,
    pub(super) url: &'a PublicUrl,
    pub(super) site: &'a str,
}

impl Writer<'_> {
    /// Returns `None` if the mail is no longer wanted or allowed.
    pub(super) async fn write(&self, letter: Letter) -> Result<Option<Mail>, ApiError> {
        match letter {
            Letter::Invitation { id } => self.invitation(id).await,
            Letter::PasswordLink { person } => self.password_link(person).await,
            Letter::PasswordReset { person, language } => {
                self.password_reset(person, Catalogue::of(language.code())).await
            }
            Letter::Confirmation { person } => self.confirmation(person).await,
            Letter::Reminder { person, collection, assignment, by } => {
                self.reminder(person, collection, assignment, by).await
            }
            Letter::Notices { person, window } => self.notices(person, &window).await,
            Letter::Bundle { .. } => Ok(None),
        }
    }

    async fn invitation(&self, id: InvitationId) -> Result<Option<Mail>, ApiError> {
        let Some((invitation, path)) = self.app.accounts.open_invitation(id).await? else { return Ok(None) };
        let Some(to) = invitation.email else { return Ok(None) };
        let maker = self.active(invitation.created_by).await?;
        let mut mail = blank(to, catalogue_of(maker.as_ref()));
        let texts = mail.catalogue;
        mail.subject = texts.text("mail-invitation-subject", &[("site", self.site.into())]);
        let opening = match maker.and_then(|maker| maker.chosen_name()) {
            Some(by) => texts.text("mail-invitation-by", &[("by", by.into()), ("site", self.site.into())]),
            None => texts.text("mail-invitation", &[("site", self.site.into())]),
        };
        let button = self.button(texts.text("mail-invitation-button", &[]), &path);
        mail.blocks = vec![Block::Text(opening), button, end_of_link(texts, invitation.expires_at, self.app.now())];
        Ok(Some(mail))
    }

    async fn password_link(&self, person: UserId) -> Result<Option<Mail>, ApiError> {
        let Some(user) = self.active(Some(person)).await? else { return Ok(None) };
        let path = self.app.accounts.password_link_path(&user).await?;
        let (Some(to), Some(link), Some(path)) = (&user.email, &user.password_link, path) else { return Ok(None) };
        let maker = self.active(link.created_by).await?;
        let mut mail = greeting(to, &user, catalogue_of(maker.as_ref()));
        let texts = mail.catalogue;
        mail.subject = texts.text("mail-password-subject", &[("site", self.site.into())]);
        let opening = texts.text("mail-password", &[("site", self.site.into()), ("name", user.name.as_str().into())]);
        let button = self.button(texts.text("mail-password-button", &[]), &path);
        mail.blocks.extend([Block::Text(opening), button, end_of_link(texts, link.expires_at, self.app.now())]);
        Ok(Some(mail))
    }

    async fn password_reset(
        &self,
        person: Option<UserId>,
        guess: &'static Catalogue,
    ) -> Result<Option<Mail>, ApiError> {
        let Some(user) = self.active(person).await? else { return Ok(None) };
        let token = self.app.accounts.signed_token(Purpose::PasswordReset, &user).await?;
        let (Some(to), Some(token)) = (&user.email, token) else { return Ok(None) };
        let mut mail = greeting(to, &user, guess);
        let texts = mail.catalogue;
        mail.subject = texts.text("mail-reset-subject", &[("site", self.site.into())]);
        mail.blocks.extend([
            Block::Text(texts.text("mail-reset", &[("name", user.name.as_str().into())])),
            self.button(texts.text("mail-reset-button", &[]), &format!("/password/{token}")),
            Block::Text(texts.text("mail-reset-end", &[])),
        ]);
        Ok(Some(mail))
    }

    async fn confirmation(&self, person: UserId) -> Result<Option<Mail>, ApiError> {
        let Some(user) = self.active(Some(person)).await? else { return Ok(None) };
        let token = self.app.accounts.signed_token(Purpose::Confirmation, &user).await?;
        let (Some(to), Some(token)) = (&user.pending_email, token) else { return Ok(None) };
        let mut mail = greeting(to, &user, Catalogue::english());
        let texts = mail.catalogue;
        mail.subject = texts.text("mail-confirmation-subject", &[("site", self.site.into())]);
        mail.blocks.extend([
            Block::Text(texts.text("mail-confirmation", &[("name", user.name.as_str().into())])),
            self.button(texts.text("mail-confirmation-button", &[]), &format!("/confirm/{token}")),
            Block::Text(texts.text("mail-confirmation-end", &[])),
        ]);
        Ok(Some(mail))
    }

    async fn reminder(
        &self,
        person: UserId,
        id: CollectionId,
        assignment: Option<LinkId>,
        by: Option<UserId>,
    ) -> Result<Option<Mail>, ApiError> {
        let Some((user, identity)) = self.reader(person).await? else { return Ok(None) };
        let collection = self.app.store.collection(id).await?.map(|stored| stored.value);
        let collection =
            collection.filter(|one| !one.is_archived && may_collection(&identity, Action::Watch, one, self.app.now()));
        let (Some(to), Some(collection), false) = (&user.email, collection, user.unsubscribed) else { return Ok(None) };
        let sender = self.active(by).await?;
        let mut mail = greeting(to, &user, catalogue_of(sender.as_ref()));
        let texts = mail.catalogue;
        let title = collection.title.as_str();
        mail.subject = texts.text("mail-reminder-subject", &[("collection", title.into())]);
        let by = sender.as_ref().map_or(self.site, |sender| &sender.display_name);
        let mut placeholders = vec![("by", by), ("collection", title)];
        let (opening, label) = if let Some(assignment) = assignment {
            let Some(link) = collection.assignment(assignment) else { return Ok(None) };
            if !collection.shows_assignment(link, self.app.now())
                || hand_ins::done_by(self.app, &identity).await?.contains(&link.id)
            {
                return Ok(None);
            }
            placeholders.push(("assignment", collection.title_of_assignment(link)));
            ("mail-assignment-reminder", "mail-assignment-button")
        } else {
            ("mail-reminder", "mail-reminder-button")
        };
        let opening =
            texts.text(opening, &placeholders.into_iter().map(|(name, text)| (name, text.into())).collect::<Vec<_>>());
        let button = self.button(texts.text(label, &[]), &format!("/c/{id}"));
        mail.blocks.extend([Block::Text(opening), button]);
        self.with_unsubscribing(mail, &user).await
    }

    async fn notices(&self, person: UserId, window: &NoticeWindow) -> Result<Option<Mail>, ApiError> {
        let Some((user, identity)) = self.reader(person).await? else { return Ok(None) };
        let (Some(to), false) = (&user.email, user.mail_notices.is_never()) else { return Ok(None) };
        let mut mail = greeting(to, &user, Catalogue::english());
        let notices = reading::within(self.app, &identity, window, mail.catalogue).await?;
        mail.subject = match notices.as_slice() {
            [] => return Ok(None),
            [only] => only.text.clone(),
            all => {
                mail.catalogue.text("mail-notices-subject", &[("count", all.len().into()), ("site", self.site.into())])
            }
        };
        for notice in notices {
            // The address of an assignment can change. It also works without signing in, and such a hand-in counts for nobody.
            let path = match notice.collection_id {
                Some(id) if notice.assignment.is_some() => format!("/c/{id}"),
                _ => notice.path,
            };
            mail.blocks.push(Block::Link { label: notice.text, url: self.url.join(&path) });
            mail.blocks.extend(notice.excerpt.map(Block::Quote));
        }
        self.with_unsubscribing(mail, &user).await
    }

    async fn with_unsubscribing(&self, mut mail: Mail, user: &UserRecord) -> Result<Option<Mail>, ApiError> {
        let Some(token) = self.app.accounts.signed_token(Purpose::Unsubscription, user).await? else { return Ok(None) };
        let label = mail.catalogue.text("mail-unsubscribe", &[]);
        mail.blocks.push(Block::Footer { label, url: self.url.join(&format!("/unsubscribe/{token}")) });
        mail.one_click_url = Some(self.url.join(&route::UNSUBSCRIPTION.replace("{token}", &token)));
        Ok(Some(mail))
    }

    fn button(&self, label: String, path: &str) -> Block {
        Block::Button { label, url: self.url.join(path) }
    }

    async fn active(&self, person: Option<UserId>) -> Result<Option<UserRecord>, ApiError> {
        let Some(id) = person else { return Ok(None) };
        Ok(self.app.accounts.user(id).await?.filter(|user| !user.disabled))
    }

    async fn reader(&self, person: UserId) -> Result<Option<(UserRecord, Identity)>, ApiError> {
        Ok(self
            .active(Some(person))
            .await?
            .filter(|user| !user.may_have_left(self.app.now()))
            .zip(self.app.accounts.identity_of(person).await?))
    }
}

/// The mail of the test button.
pub(super) fn test(to: String, site: &str, sender: Option<&UserRecord>) -> Mail {
    let mut mail = blank(to, catalogue_of(sender));
    mail.subject = mail.catalogue.text("mail-test-subject", &[("site", site.into())]);
    mail.blocks = vec![Block::Text(mail.catalogue.text("mail-test", &[]))];
    mail
}

fn catalogue_of(user: Option<&UserRecord>) -> &'static Catalogue {
    user.and_then(|user| user.language.as_deref()).map_or_else(Catalogue::english, Catalogue::of)
}

fn blank(to: String, catalogue: &'static Catalogue) -> Mail {
    Mail { to, catalogue, subject: String::new(), blocks: Vec::new(), one_click_url: None }
}

/// `guess` counts for people who have not used the page yet.
fn greeting(to: &str, user: &UserRecord, guess: &'static Catalogue) -> Mail {
    let catalogue = user.language.as_deref().map_or(guess, Catalogue::of);
    let hello = catalogue.text("mail-greeting", &[("name", user.display_name.as_str().into())]);
    Mail { blocks: vec![Block::Text(hello)], ..blank(to.to_owned(), catalogue) }
}

/// The reader's time zone is unknown, so a date could be wrong by a day.
fn end_of_link(catalogue: &Catalogue, expires_at: Timestamp, now: Timestamp) -> Block {
    let days = (now.duration_until(expires_at).as_hours() + 1) / 24;
    Block::Text(catalogue.text("mail-link-end", &[("days", days.max(1).into())]))
}
