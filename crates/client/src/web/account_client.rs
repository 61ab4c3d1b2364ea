//! The calls of the web service's client for people, sessions, API tokens and invitations.

use std::time::Duration;

use http::{Method, header};
use jiff::Timestamp;
use triton_api::{
    Page, TokenId, UserId,
    rest::{
        account::{
            CreatedToken, Credentials, Group, IdentityLink, Invitation, NewInvitation, NewToken, NewUser,
            SIGN_IN_VALID_FOR, Scope, SessionInfo, Token, User, UserPatch, route,
        },
        activity::{self, ActivityPage, ActivityQuery},
        mail::{self, MailTest, MailTestResult},
        people::{
            self, Belongings, GroupMember, GroupQuery, Handover, NewGroup, NewLeaders, PasswordLink, PeopleImport,
            PeoplePatch,
        },
        second_factor,
        site::{self, Site, SitePatch},
        year_end::{self, YearEnd, YearPlan, YearPreview, YearRun},
    },
};

use crate::{
    ClientError, Download, WebClient,
    web::web_client::{ANSWER_TIMEOUT, query_string},
};

/// The time limit for requests that change thousands of records.
const BULK_TIMEOUT: Duration = Duration::from_secs(600);

impl WebClient {
    /// Signs in with a password, creates an API token with all scopes that lasts as long as a session, and signs out again.
    pub async fn sign_in(&self, credentials: &Credentials, token_name: &str) -> Result<CreatedToken, ClientError> {
        let session = format!("{}{}", self.origin, route::SESSION);
        let request = self.caller.request(Method::POST, &session).timeout(ANSWER_TIMEOUT).json(credentials);
        let answer = self.caller.send(&session, request).await?;
        let cookie =
            answer.headers().get(header::SET_COOKIE).and_then(|cookie| cookie.to_str().ok()?.split(';').next());
        let cookie = cookie.unwrap_or_default().to_owned();
        let tokens = format!("{}{}", self.origin, route::TOKENS);
        let expires_at = Some(Timestamp::now() + SIGN_IN_VALID_FOR);
        let new = NewToken { name: token_name.to_owned(), scopes: Scope::ALL.to_vec(), expires_at };
        let request = self.caller.request(Method::POST, &tokens).timeout(ANSWER_TIMEOUT).json(&new);
        let token = self.caller.json(&tokens, request.header(header::COOKIE, &cookie)).await;
        let request = self.caller.request(Method::DELETE, &session).timeout(ANSWER_TIMEOUT);
        self.caller.send(&session, request.header(header::COOKIE, &cookie)).await?;
        token
    }

    /// The person who sends the requests.
    pub async fn session(&self) -> Result<SessionInfo, ClientError> {
        self.get(route::SESSION).await
    }

    /// The people whose name or group contains a text.
    pub async fn users(&self, text: &str) -> Result<Page<User>, ClientError> {
        let query = url::form_urlencoded::Serializer::new(String::new()).append_pair("q", text).finish();
        self.get(&format!("{}?{query}", route::USERS)).await
    }

    /// Creates a person.
    pub async fn add_user(&self, new: &NewUser) -> Result<User, ClientError> {
        self.call(Method::POST, route::USERS, Some(new)).await
    }

    /// Changes a person.
    pub async fn edit_user(&self, id: UserId, patch: &UserPatch) -> Result<User, ClientError> {
        self.call(Method::PATCH, &route::USER.replace("{id}", &id.to_string()), Some(patch)).await
    }

    /// Changes the role and the groups of several people.
    pub async fn edit_users(&self, patch: &PeoplePatch) -> Result<Page<User>, ClientError> {
        let url = format!("{}{}", self.origin, route::USERS);
        self.caller.json(&url, self.caller.request(Method::PATCH, &url).timeout(BULK_TIMEOUT).json(patch)).await
    }

    /// Creates people from a CSV file, or only returns the preview.
    pub async fn import_users(&self, file: Vec<u8>, dry_run: bool) -> Result<PeopleImport, ClientError> {
        self.import_users_with(file, &format!("dry_run={dry_run}")).await
    }

    /// Creates people from a CSV file, and mails them their links.
    pub async fn import_and_mail_users(&self, file: Vec<u8>) -> Result<PeopleImport, ClientError> {
        self.import_users_with(file, "send_links=true").await
    }

    async fn import_users_with(&self, file: Vec<u8>, query: &str) -> Result<PeopleImport, ClientError> {
        let url = format!("{}{}?{query}", self.origin, people::route::IMPORT);
        let request = self.caller.request(Method::POST, &url).timeout(BULK_TIMEOUT);
        self.caller.json(&url, request.header(header::CONTENT_TYPE, "text/csv").body(file)).await
    }

    /// Creates a link with which a person chooses a password.
    pub async fn create_password_link(&self, id: UserId) -> Result<PasswordLink, ClientError> {
        self.post(&people::route::USER_PASSWORD_LINK.replace("{id}", &id.to_string())).await
    }

    /// Mails a person their password link.
    pub async fn mail_password_link(&self, id: UserId) -> Result<(), ClientError> {
        let url = format!("{}{}", self.origin, mail::route::PASSWORD_LINK_MAIL.replace("{id}", &id.to_string()));
        self.caller.send(&url, self.caller.request(Method::POST, &url).timeout(ANSWER_TIMEOUT)).await.map(drop)
    }

    /// Sends a test mail.
    pub async fn test_mail(&self, test: &MailTest) -> Result<MailTestResult, ClientError> {
        self.call(Method::POST, mail::route::TEST, Some(test)).await
    }

    /// Removes the second factor of somebody else, and ends their sessions.
    pub async fn reset_second_factor(&self, id: UserId) -> Result<(), ClientError> {
        self.send_delete(&second_factor::route::SECOND_FACTOR.replace("{id}", &id.to_string())).await
    }

    /// Changes the settings of the site.
    pub async fn edit_site(&self, patch: &SitePatch) -> Result<Site, ClientError> {
        self.call(Method::PATCH, site::route::SITE, Some(patch)).await
    }

    /// All groups.
    pub async fn groups(&self) -> Result<Page<Group>, ClientError> {
        self.get(route::GROUPS).await
    }

    /// Creates a group without members.
    pub async fn add_group(&self, name: &str) -> Result<Group, ClientError> {
        self.call(Method::POST, route::GROUPS, Some(&NewGroup { name: name.to_owned() })).await
    }

    /// Renames a group.
    pub async fn rename_group(&self, name: &str, new_name: &str) -> Result<Group, ClientError> {
        let url = format!("{}{}", self.origin, group_path(route::GROUPS, name));
        let request = self.caller.request(Method::PATCH, &url).timeout(BULK_TIMEOUT);
        self.caller.json(&url, request.json(&NewGroup { name: new_name.to_owned() })).await
    }

    /// Deletes a group without members.
    pub async fn delete_group(&self, name: &str) -> Result<(), ClientError> {
        self.send_delete(&group_path(route::GROUPS, name)).await
    }

    /// The last end of a year, and a proposal for the next one.
    pub async fn year_end(&self) -> Result<YearEnd, ClientError> {
        self.get(year_end::route::YEAR_END).await
    }

    /// Checks a plan for the end of the year, and returns its effects.
    pub async fn preview_year_end(&self, plan: &YearPlan) -> Result<YearPreview, ClientError> {
        let url = format!("{}{}", self.origin, year_end::route::PREVIEW);
        self.caller.json(&url, self.caller.request(Method::POST, &url).timeout(BULK_TIMEOUT).json(plan)).await
    }

    /// Runs a plan for the end of the year.
    pub async fn end_year(&self, plan: &YearPlan) -> Result<YearRun, ClientError> {
        let url = format!("{}{}", self.origin, year_end::route::YEAR_END);
        self.caller.json(&url, self.caller.request(Method::POST, &url).timeout(BULK_TIMEOUT).json(plan)).await
    }

    /// Continues an interrupted end of the year.
    pub async fn continue_year_end(&self) -> Result<YearRun, ClientError> {
        let url = format!("{}{}", self.origin, year_end::route::CONTINUATION);
        self.caller.json(&url, self.caller.request(Method::POST, &url).timeout(BULK_TIMEOUT)).await
    }

    /// Drops the remaining steps of an interrupted end of the year.
    pub async fn cancel_year_end(&self) -> Result<YearRun, ClientError> {
        self.call(Method::DELETE, year_end::route::YEAR_END, None::<&()>).await
    }

    /// Replaces the leaders of a group.
    pub async fn set_group_leaders(&self, name: &str, leaders: &NewLeaders) -> Result<Group, ClientError> {
        self.call(Method::PUT, &group_path(people::route::GROUP_LEADERS, name), Some(leaders)).await
    }

    /// The members of a group who can sign in.
    pub async fn group_members(&self, name: &str) -> Result<Page<GroupMember>, ClientError> {
        self.get(&group_path(people::route::GROUP_MEMBERS, name)).await
    }

    /// Takes a member out of a group.
    pub async fn remove_group_member(&self, name: &str, id: UserId) -> Result<(), ClientError> {
        self.send_delete(&group_path(&people::route::GROUP_MEMBER.replace("{id}", &id.to_string()), name)).await
    }

    /// Gives a person the identity that another account has at the identity provider.
    pub async fn link_identity(&self, id: UserId, link: &IdentityLink) -> Result<User, ClientError> {
        self.call(Method::POST, &route::USER_IDENTITY.replace("{id}", &id.to_string()), Some(link)).await
    }

    /// Gives the videos, collections and links of a person to others, and returns what is left.
    pub async fn hand_over(&self, id: UserId, handover: &Handover) -> Result<Belongings, ClientError> {
        let url = format!("{}{}", self.origin, people::route::BELONGINGS.replace("{id}", &id.to_string()));
        self.caller.json(&url, self.caller.request(Method::PATCH, &url).timeout(BULK_TIMEOUT).json(handover)).await
    }

    /// Deletes a person after these steps.
    pub async fn remove_user(&self, id: UserId, removal: people::Removal) -> Result<(), ClientError> {
        let url = format!("{}{}", self.origin, people::route::REMOVAL.replace("{id}", &id.to_string()));
        let request = self.caller.request(Method::POST, &url).timeout(BULK_TIMEOUT).json(&removal);
        self.caller.send(&url, request).await.map(drop)
    }

    /// Downloads the data of a person as a ZIP file.
    pub async fn export_user(&self, id: UserId) -> Result<Download, ClientError> {
        self.download(&people::route::EXPORT.replace("{id}", &id.to_string())).await
    }

    /// The API tokens of the person who sends the request.
    pub async fn tokens(&self) -> Result<Page<Token>, ClientError> {
        self.get(route::TOKENS).await
    }

    /// Creates an API token.
    pub async fn create_token(&self, new: &NewToken) -> Result<CreatedToken, ClientError> {
        self.call(Method::POST, route::TOKENS, Some(new)).await
    }

    /// Revokes an API token.
    pub async fn revoke_token(&self, id: TokenId) -> Result<(), ClientError> {
        self.send_delete(&route::TOKEN.replace("{id}", &id.to_string())).await
    }

    /// Creates an invitation.
    pub async fn invite(&self, new: &NewInvitation) -> Result<Invitation, ClientError> {
        self.call(Method::POST, route::INVITATIONS, Some(new)).await
    }

    /// One page of the changes that administrators can look up.
    pub async fn activity(&self, query: &ActivityQuery) -> Result<ActivityPage, ClientError> {
        self.get(&format!("{}?{}", activity::route::ACTIVITY, query_string(query))).await
    }
}

fn group_path(path: &str, name: &str) -> String {
    format!("{path}?{}", query_string(&GroupQuery { name: name.to_owned() }))
}
