//! Writes the mail for a letter, with the addresses and rights of this moment.

use jiff::Timestamp;
use triton_accounts::{
    Action, Identity,
    mail::{Letter, Purpose},
    may_collection,
    records::UserRecord,
};
use triton_api::{CollectionId, InvitationId, UserId, clock, rest::mail::route};
use triton_http::{ApiError, PublicUrl};
use triton_metadata::store::NoticeWindow;

use super::layout::{Block, Mail};
use crate::{app::App, messages::notices::reading};

pub(super) struct Writer<'a> {
    pub(super) app: &'a App,
    pub(super) url: &'a PublicUrl,
    pub(super) site: &'a str,
}

/// Formats a text in the language of a mail.
macro_rules! text {
    ($mail:expr, $english:literal, $german:literal) => {
        if $mail.is_german { format!($german) } else { format!($english) }
    };
}

impl Writer<'_> {
    /// Returns `None` if the mail is no longer wanted or allowed.
    pub(super) async fn write(&self, letter: Letter) -> Result<Option<Mail>, ApiError> {
        match letter {
            Letter::Invitation { id } => self.invitation(id).await,
            Letter::PasswordLink { person } => self.password_link(person).await,
            Letter::PasswordReset { person, is_german } => self.password_reset(person, is_german).await,
            Letter::Confirmation { person } => self.confirmation(person).await,
            Letter::Reminder { person, collection, by } => self.reminder(person, collection, by).await,
            Letter::Notices { person, window } => self.notices(person, &window).await,
            Letter::Bundle { .. } => Ok(None),
        }
    }

    async fn invitation(&self, id: InvitationId) -> Result<Option<Mail>, ApiError> {
        let Some((invitation, path)) = self.app.accounts.open_invitation(id).await? else { return Ok(None) };
        let Some(to) = invitation.email else { return Ok(None) };
        let (maker, site) = (self.active(invitation.created_by).await?, self.site);
        let mut mail = blank(to, reads_german(maker.as_ref()).unwrap_or_default());
        mail.subject = text!(mail, "Your invitation to {site}", "Deine Einladung zu {site}");
        let opening = match maker.map(|maker| maker.display_name) {
            Some(by) => text!(mail, "{by} invites you to {site}.", "{by} lädt dich zu {site} ein."),
            None => text!(mail, "You are invited to {site}.", "Du bist zu {site} eingeladen."),
        };
        let button = self.button(text!(mail, "Create your account", "Konto erstellen"), &path);
        mail.blocks = vec![Block::Text(opening), button, end_of_link(&mail, invitation.expires_at)];
        Ok(Some(mail))
    }

    async fn password_link(&self, person: UserId) -> Result<Option<Mail>, ApiError> {
        let Some(user) = self.active(Some(person)).await? else { return Ok(None) };
        let path = self.app.accounts.password_link_path(&user).await?;
        let (Some(to), Some(link), Some(path)) = (&user.email, &user.password_link, path) else { return Ok(None) };
        let (maker, site, name) = (self.active(link.created_by).await?, self.site, &user.name);
        let mut mail = greeting(to, &user, reads_german(maker.as_ref()).unwrap_or_default());
        mail.subject = text!(mail, "Choose your password for {site}", "Wähle dein Passwort für {site}");
        let opening = text!(
            mail,
            "You can choose a password for {site} now. Your user name is: {name}",
            "Du kannst jetzt ein Passwort für {site} wählen. Dein Benutzername ist: {name}"
        );
        let button = self.button(text!(mail, "Choose a password", "Passwort wählen"), &path);
        let end = end_of_link(&mail, link.expires_at);
        mail.blocks.extend([Block::Text(opening), button, end]);
        Ok(Some(mail))
    }

    async fn password_reset(&self, person: Option<UserId>, is_german: bool) -> Result<Option<Mail>, ApiError> {
        let Some(user) = self.active(person).await? else { return Ok(None) };
        let token = self.app.accounts.signed_token(Purpose::PasswordReset, &user).await?;
        let (Some(to), Some(token)) = (&user.email, token) else { return Ok(None) };
        let (mut mail, site, name) = (greeting(to, &user, is_german), self.site, &user.name);
        mail.subject = text!(mail, "A new password for {site}", "Ein neues Passwort für {site}");
        let opening = text!(
            mail,
            "Somebody has asked for a new password for your account “{name}”.",
            "Jemand hat für dein Konto „{name}“ ein neues Passwort angefordert."
        );
        let button =
            self.button(text!(mail, "Choose a new password", "Neues Passwort wählen"), &format!("/password/{token}"));
        let end = text!(
            mail,
            "The link works once, for one hour. If you did not ask for it, ignore this mail. Your password stays the same.",
            "Der Link funktioniert einmal und gilt eine Stunde. Wenn du das nicht warst, ignoriere diese Mail. Dein Passwort bleibt dann gleich."
        );
        mail.blocks.extend([Block::Text(opening), button, Block::Text(end)]);
        Ok(Some(mail))
    }

    async fn confirmation(&self, person: UserId) -> Result<Option<Mail>, ApiError> {
        let Some(user) = self.active(Some(person)).await? else { return Ok(None) };
        let token = self.app.accounts.signed_token(Purpose::Confirmation, &user).await?;
        let (Some(to), Some(token)) = (&user.pending_email, token) else { return Ok(None) };
        let (mut mail, site, name) = (greeting(to, &user, false), self.site, &user.name);
        mail.subject = text!(mail, "Confirm your address for {site}", "Bestätige deine Adresse für {site}");
        let opening = text!(
            mail,
            "Please confirm that this address belongs to the account “{name}”.",
            "Bitte bestätige, dass diese Adresse zum Konto „{name}“ gehört."
        );
        let button =
            self.button(text!(mail, "Confirm the address", "Adresse bestätigen"), &format!("/confirm/{token}"));
        let end = text!(
            mail,
            "The link works for one day. If this is not your account, ignore this mail.",
            "Der Link gilt einen Tag. Wenn das nicht dein Konto ist, ignoriere diese Mail."
        );
        mail.blocks.extend([Block::Text(opening), button, Block::Text(end)]);
        Ok(Some(mail))
    }

    async fn reminder(&self, person: UserId, id: CollectionId, by: Option<UserId>) -> Result<Option<Mail>, ApiError> {
        let Some((user, identity)) = self.reader(person).await? else { return Ok(None) };
        let collection = self.app.store.collection(id).await?.map(|stored| stored.value);
        let collection = collection.filter(|one| !one.is_archived && may_collection(&identity, Action::Watch, one));
        let (Some(to), Some(collection), false) = (&user.email, collection, user.unsubscribed) else { return Ok(None) };
        let (sender, title) = (self.active(by).await?, &collection.title);
        let mut mail = greeting(to, &user, reads_german(sender.as_ref()).unwrap_or_default());
        mail.subject = text!(mail, "Reminder: {title}", "Erinnerung: {title}");
        let by = sender.as_ref().map_or(self.site, |sender| &sender.display_name);
        let opening =
            text!(mail, "{by} reminds you to watch “{title}”.", "{by} erinnert dich daran, „{title}“ anzusehen.");
        let button = self.button(text!(mail, "Watch now", "Jetzt ansehen"), &format!("/c/{id}"));
        mail.blocks.extend([Block::Text(opening), button]);
        self.with_unsubscribing(mail, &user).await
    }

    async fn notices(&self, person: UserId, window: &NoticeWindow) -> Result<Option<Mail>, ApiError> {
        let Some((user, identity)) = self.reader(person).await? else { return Ok(None) };
        let (Some(to), false) = (&user.email, user.mail_notices.is_never()) else { return Ok(None) };
        let mut mail = greeting(to, &user, false);
        let notices = reading::within(self.app, &identity, window, mail.is_german).await?;
        let (count, site) = (notices.len(), self.site);
        mail.subject = match notices.as_slice() {
            [] => return Ok(None),
            [only] => only.text.clone(),
            _ => text!(mail, "{count} notices from {site}", "{count} Mitteilungen von {site}"),
        };
        for notice in notices {
            mail.blocks.push(Block::Link { label: notice.text, url: self.url.join(&notice.path) });
            mail.blocks.extend(notice.excerpt.map(Block::Quote));
        }
        self.with_unsubscribing(mail, &user).await
    }

    async fn with_unsubscribing(&self, mut mail: Mail, user: &UserRecord) -> Result<Option<Mail>, ApiError> {
        let Some(token) = self.app.accounts.signed_token(Purpose::Unsubscription, user).await? else { return Ok(None) };
        let label = text!(mail, "Unsubscribe from these mails", "Diese Mails abbestellen");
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
            .filter(|user| !user.may_have_left())
            .zip(self.app.accounts.identity_of(person).await?))
    }
}

/// The mail of the test button.
pub(super) fn test(to: String, site: &str, sender: Option<&UserRecord>) -> Mail {
    let mut mail = blank(to, reads_german(sender).unwrap_or_default());
    mail.subject = text!(mail, "Test mail from {site}", "Testmail von {site}");
    mail.blocks = vec![Block::Text(text!(mail, "The mail server works.", "Der Mailserver funktioniert."))];
    mail
}

/// `None` if the person's language is unknown.
fn reads_german(user: Option<&UserRecord>) -> Option<bool> {
    user?.language.as_ref().map(|language| language == "de")
}

fn blank(to: String, is_german: bool) -> Mail {
    Mail { to, is_german, subject: String::new(), blocks: Vec::new(), one_click_url: None }
}

/// `guess_german` counts for people who have not used the page yet.
fn greeting(to: &str, user: &UserRecord, guess_german: bool) -> Mail {
    let (mut mail, name) = (blank(to.to_owned(), reads_german(Some(user)).unwrap_or(guess_german)), &user.display_name);
    mail.blocks = vec![Block::Text(text!(mail, "Hello {name},", "Hallo {name},"))];
    mail
}

/// The reader's time zone is unknown, so a date could be wrong by a day.
fn end_of_link(mail: &Mail, expires_at: Timestamp) -> Block {
    Block::Text(match (clock::now().duration_until(expires_at).as_hours() + 1) / 24 {
        ..=1 => text!(mail, "The link expires soon.", "Der Link läuft bald ab."),
        days => text!(mail, "The link works for {days} days.", "Der Link gilt {days} Tage."),
    })
}
