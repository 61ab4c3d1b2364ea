//! The accounts of an installation, and the layers that protect its routes.

use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use axum::{
    Router,
    extract::{DefaultBodyLimit, Request, State},
    middleware::{self, Next},
    response::Response,
};
use http::{HeaderMap, Method, header::LOCATION, request::Parts};
use jiff::Timestamp;
use tokio::sync::{Mutex, OnceCell};
use triton_api::{
    ProblemType, UserId, VideoId,
    rest::account::User,
    secret::{ClusterSecret, SignatureError},
};
use triton_http::{
    ApiError, PublicUrl,
    monitoring::loggable_path::loggable_path,
    public_url::page_address,
    request::{slow_body, unread_body},
    signature::SignatureCheck,
};
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError},
    membership::Membership,
    store::{Store, StoreError},
};
use triton_records::RecordKey;

use crate::{
    Identity,
    audit::{AuditDetail, Unaudited},
    grant::Grants,
    identity::open_mode::{is_from_operator, is_loopback},
    mail::limits::MailLimits,
    passwords::login_limits::LoginLimits,
    people::users,
    records::{KeyRecord, ProtectedRecord, UserRecord},
    secrets,
    single_sign_on::Provider,
    year_end::lock::YearFence,
};

/// The maximum length of a body from somebody who is not signed in. The service keeps a body in memory until it is
/// complete. The longest names and password fit even if JSON escapes each of their characters.
const ANONYMOUS_BODY_BYTES_MAX: usize = 8 * 1024;

/// The settings of a web service that matter for accounts.
#[derive(Debug, Clone)]
pub struct AccountsConfig {
    /// The cluster secret. Requests that are signed with it come from an administrator.
    pub secret: Option<ClusterSecret>,
    /// The public URL of the installation, if it is configured.
    pub public_url: Option<PublicUrl>,
    /// The identity provider with which people can sign in, if there is one.
    pub provider: Option<Provider>,
    /// The address of the service, if the configuration lets only this machine reach it. While there are no accounts,
    /// the person who has started the service may do everything then.
    pub local_address: Option<SocketAddr>,
    /// True if there is a mail server, and a public URL for the links in mails.
    pub sends_mail: bool,
}

/// The accounts of an installation. Cloning is cheap.
#[derive(Clone)]
pub struct Accounts(Arc<Inner>, Option<Arc<dyn Journal>>);

struct Inner {
    store: Store,
    journal: Arc<dyn Journal>,
    membership: Membership,
    config: AccountsConfig,
    /// Set once the first administrator exists. This never changes back.
    is_protected: AtomicBool,
    /// Set once the log has the address for creating the first administrator.
    setup_announced: OnceCell<()>,
    keys: OnceCell<Keys>,
    login_limits: LoginLimits,
    mail_limits: MailLimits,
    /// Held from counting the requests for accounts until a new one is committed.
    new_request: Mutex<()>,
    signature_check: Option<SignatureCheck>,
}

struct Keys {
    grants: Grants,
    setup_token: String,
    known_browsers: [u8; 32],
    password_links: [u8; 32],
    mail_links: [u8; 32],
    launches: [u8; 32],
}

impl Accounts {
    /// The accounts in this metadata.
    pub fn new(store: Store, journal: Arc<dyn Journal>, membership: Membership, config: AccountsConfig) -> Self {
        let signature_check = config.secret.clone().map(SignatureCheck::of_website);
        let inner = Inner {
            store,
            journal,
            membership,
            config,
            is_protected: AtomicBool::new(false),
            setup_announced: OnceCell::new(),
            keys: OnceCell::new(),
            login_limits: LoginLimits::default(),
            mail_limits: MailLimits::default(),
            new_request: Mutex::default(),
            signature_check,
        };
        Self(Arc::new(inner), None)
    }

    pub(crate) fn store(&self) -> &Store {
        &self.0.store
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.0.store.now()
    }

    pub(crate) fn journal(&self) -> &dyn Journal {
        self.1.as_deref().unwrap_or(&*self.0.journal)
    }

    /// The journal without the condition of [`Self::fenced`].
    pub(crate) fn unfenced_journal(&self) -> &dyn Journal {
        &*self.0.journal
    }

    /// A copy whose changes are only committed while the record of the year's end meets this condition.
    pub(crate) fn fenced(&self, expect: Expect) -> Self {
        Self(Arc::clone(&self.0), Some(Arc::new(YearFence { journal: Arc::clone(&self.0.journal), expect })))
    }

    /// The absolute address of a page.
    pub(crate) fn page_address(&self, headers: &HeaderMap, path: &str) -> String {
        page_address(self.0.config.public_url.as_ref(), headers, path)
    }

    /// Checks requests that are signed with the cluster secret, if there is one.
    pub(crate) fn signature_check(&self) -> Option<&SignatureCheck> {
        self.0.signature_check.as_ref()
    }

    pub(crate) fn membership(&self) -> &Membership {
        &self.0.membership
    }

    pub(crate) fn login_limits(&self) -> &LoginLimits {
        &self.0.login_limits
    }

    pub(crate) fn mail_limits(&self) -> &MailLimits {
        &self.0.mail_limits
    }

    pub(crate) fn new_request_lock(&self) -> &Mutex<()> {
        &self.0.new_request
    }

    /// See [`AccountsConfig::sends_mail`].
    pub fn sends_mail(&self) -> bool {
        self.0.config.sends_mail
    }

    /// Returns true if the settings let other machines reach the site.
    pub fn is_on_network(&self) -> bool {
        let config = &self.0.config;
        config.local_address.is_none() && !config.public_url.as_ref().is_some_and(|url| is_loopback(url.host()))
    }

    /// Identifies the caller of all routes that `router` has so far, and logs their changes.
    pub fn identify<S: Clone + Send + Sync + 'static>(&self, router: Router<S>) -> Router<S> {
        router.route_layer(middleware::from_fn_with_state(self.clone(), identify))
    }

    /// Like [`Self::identify`], and refuses everybody but administrators.
    pub fn require_admin<S: Clone + Send + Sync + 'static>(&self, router: Router<S>) -> Router<S> {
        self.identify(router.route_layer(middleware::from_fn_with_state(self.clone(), admins_only)))
    }

    /// Checks that the caller may operate the cluster. If there is a cluster secret, being on the same machine is not
    /// enough.
    fn check_operator(&self, identity: &Identity) -> Result<(), ApiError> {
        if matches!(identity, Identity::Operator { is_signed: false }) && self.0.config.secret.is_some() {
            return Err(SignatureError::Missing.into());
        }
        identity.require_admin()
    }

    /// The name of the identity provider, if there is one.
    pub(crate) fn provider_name(&self) -> Option<String> {
        self.provider().map(|provider| provider.name.clone())
    }

    /// The identity provider, if there is one.
    pub(crate) fn provider(&self) -> Option<&Provider> {
        self.0.config.provider.as_ref()
    }

    /// Logs if people can sign in with the identity provider, or why they cannot.
    pub async fn check_provider(&self) {
        if let Some(provider) = self.provider() {
            provider.check().await;
        }
    }

    /// A person with an account.
    pub async fn user(&self, id: UserId) -> Result<Option<UserRecord>, StoreError> {
        Ok(self.0.store.get::<UserRecord>(&RecordKey::user(id)).await?.map(|user| user.value))
    }

    /// Converts a person to the API type.
    pub(crate) async fn view(&self, user: &UserRecord) -> Result<User, StoreError> {
        Ok(user.view(self.0.store.used_bytes_of(user.id).await?))
    }

    /// The number of bytes that a person may still upload, or `None` if there is no limit. Unfinished resumable uploads
    /// count, except `upload`.
    pub async fn quota_left_for_upload(&self, id: UserId, upload: Option<VideoId>) -> Result<Option<u64>, StoreError> {
        let Some(left_bytes) = self.quota_left(id).await? else { return Ok(None) };
        Ok(Some(left_bytes.saturating_sub(self.0.store.uploading_bytes_of(id, upload).await?)))
    }

    /// The number of bytes that a person's complete videos leave of the quota, or `None` if there is no limit.
    pub async fn quota_left(&self, id: UserId) -> Result<Option<u64>, StoreError> {
        let Some(quota_bytes) = self.user(id).await?.and_then(|user| user.quota_bytes) else { return Ok(None) };
        Ok(Some(quota_bytes.saturating_sub(self.0.store.used_bytes_of(id).await?)))
    }

    /// The ids of people with these user names.
    pub async fn ids_of(&self, names: &[String]) -> Result<Vec<UserId>, ApiError> {
        let mut ids = Vec::with_capacity(names.len());
        for name in names {
            let unknown = || {
                let name: String = name.chars().take(80).collect();
                ApiError::new(ProblemType::Unprocessable, format!("There is nobody with the user name {name}."))
            };
            ids.push(users::find_by_name(self, name).await?.ok_or_else(unknown)?.id);
        }
        Ok(ids)
    }

    /// Prints the address for creating the first administrator, if the installation needs one and people cannot simply
    /// use it from this machine. `origin` is the address of the web service. `has_others` is true if it stands for all
    /// addresses of this machine.
    pub async fn announce_setup(&self, origin: &str, has_others: bool) -> Result<(), ApiError> {
        if self.0.config.local_address.is_some() || self.is_protected().await? {
            return Ok(());
        }
        // A fragment is not sent to servers, so it does not appear in the access logs of proxies.
        let token = self.setup_token().await?;
        let hint =
            if has_others { " (on another computer, put this machine's address in place of 127.0.0.1)" } else { "" };
        tracing::warn!(
            "nothing can be changed here until there is an administrator. Open this address{hint}: \
             {origin}/setup#token={token}"
        );
        Ok(())
    }

    /// Returns true if the first administrator exists.
    pub async fn is_protected(&self) -> Result<bool, StoreError> {
        if self.0.is_protected.load(Ordering::Relaxed) {
            return Ok(true);
        }
        let is_protected = self.0.store.get::<ProtectedRecord>(&RecordKey::protected()).await?.is_some();
        self.0.is_protected.store(is_protected, Ordering::Relaxed);
        Ok(is_protected)
    }

    /// The change that has to end an import or a restore, if it brought the first active administrator. People have to
    /// sign in from then on.
    pub async fn protection(&self) -> Result<Option<Change>, JournalError> {
        let admin = self.admin_except(&[]).await.map_err(JournalError::Unavailable)?;
        let is_protected = self.is_protected().await.map_err(JournalError::Unavailable)?;
        if is_protected || admin.is_none() {
            return Ok(None);
        }
        let record = ProtectedRecord { v: 1, since: self.now() };
        Change::new().put(RecordKey::protected(), Expect::Anything, &record).map(Some)
    }

    /// The grants for players, if the key has been read already.
    pub fn cached_grants(&self) -> Option<&Grants> {
        self.0.keys.get().map(|keys| &keys.grants)
    }

    /// The grants for players. The first call of an installation creates their key.
    pub async fn grants(&self) -> Result<&Grants, ApiError> {
        Ok(&self.keys().await?.grants)
    }

    /// The code with which anybody may create the first administrator. All web services accept the same one.
    pub async fn setup_token(&self) -> Result<&str, ApiError> {
        Ok(&self.keys().await?.setup_token)
    }

    /// The key for the cookies of known browsers.
    pub(crate) async fn known_browser_key(&self) -> Result<&[u8; 32], ApiError> {
        Ok(&self.keys().await?.known_browsers)
    }

    /// The key for the secrets of password links.
    pub(crate) async fn password_link_key(&self) -> Result<&[u8; 32], ApiError> {
        Ok(&self.keys().await?.password_links)
    }

    /// The key for the links in mails.
    pub(crate) async fn mail_link_key(&self) -> Result<&[u8; 32], ApiError> {
        Ok(&self.keys().await?.mail_links)
    }

    /// The key for the state of launches.
    pub(crate) async fn launch_key(&self) -> Result<&[u8; 32], ApiError> {
        Ok(&self.keys().await?.launches)
    }

    async fn keys(&self) -> Result<&Keys, ApiError> {
        let read = || async {
            let stored = self.0.store.get::<KeyRecord>(&RecordKey::access_key()).await?;
            Ok::<_, ApiError>(stored.map(|stored| stored.value.key))
        };
        let keys = self.0.keys.get_or_try_init(|| async {
            if read().await?.is_none() {
                let record = KeyRecord { v: 1, key: secrets::generate() };
                let change = Change::new().put(RecordKey::access_key(), Expect::Absent, &record)?;
                match self.0.journal.commit(change).await {
                    // After a conflict, the key of another web service is here.
                    Ok(_) | Err(JournalError::Conflict { .. }) => {}
                    Err(error) => return Err(error.into()),
                }
            }
            let key = read().await?.ok_or_else(|| ApiError::internal("the access key was deleted"))?;
            let setup = blake3::derive_key("tritontube 2026-12 first setup", key.as_bytes());
            let setup_token = blake3::Hash::from(setup).to_hex().chars().take(32).collect();
            let known_browsers = blake3::derive_key("tritontube 2026-12 known browsers", key.as_bytes());
            let password_links = blake3::derive_key("tritontube 2026-12 password links", key.as_bytes());
            let mail_links = blake3::derive_key("tritontube 2026-12 links in mails", key.as_bytes());
            let launches = blake3::derive_key("tritontube 2026-12 state of launches", key.as_bytes());
            Ok(Keys { grants: Grants::new(&key), setup_token, known_browsers, password_links, mail_links, launches })
        });
        keys.await
    }

    /// Returns true if there are no accounts and the request comes directly from the person who has started the service.
    pub(crate) async fn is_open(&self, parts: &Parts) -> Result<bool, ApiError> {
        let Some(address) = self.0.config.local_address else { return Ok(false) };
        if self.is_protected().await? {
            return Ok(false);
        }
        if is_from_operator(parts, address).await {
            return Ok(true);
        }
        // Most people never need the token, so the log gets it only now.
        if let Err(error) = self.0.setup_announced.get_or_try_init(|| self.announce_local_setup(address)).await {
            tracing::debug!(?error, "cannot create the address for the first administrator now");
        }
        Ok(false)
    }

    async fn announce_local_setup(&self, address: SocketAddr) -> Result<(), ApiError> {
        let token = self.setup_token().await?;
        tracing::warn!(
            "a request came through a proxy or from another system user, who cannot change anything without an \
             account. To create the first administrator, open this address: http://{address}/setup#token={token}"
        );
        Ok(())
    }
}

async fn identify(State(accounts): State<Accounts>, request: Request, next: Next) -> Result<Response, ApiError> {
    let (mut parts, mut body) = request.into_parts();
    let identity = match accounts.identity(&parts, &mut body).await {
        Ok(identity) => identity,
        Err(refusal) => {
            unread_body::drain_request(Request::from_parts(parts, body)).await;
            return Err(refusal);
        }
    };
    parts.extensions.insert(identity.clone());
    let (method, path) = (parts.method.clone(), loggable_path(parts.uri.path()).into_owned());
    let (checked, caller) = (accounts.clone(), identity.clone());
    let check = move || checked.clone().check_again(caller.clone());
    let is_known = !matches!(identity, Identity::Anonymous { .. });
    let mut request = Request::from_parts(parts, body);
    if !is_known {
        DefaultBodyLimit::max(ANONYMOUS_BODY_BYTES_MAX).apply(&mut request);
    }
    let response = slow_body::run_checked(request, next, check).await?;
    let is_change = !matches!(method, Method::GET | Method::HEAD | Method::OPTIONS)
        && response.extensions().get::<Unaudited>().is_none();
    // People are still anonymous while they sign in, so that handler writes to the log.
    if is_change && is_known && response.status().is_success() {
        let created = response.headers().get(LOCATION).and_then(|path| path.to_str().ok()).map(loggable_path);
        let detail = response.extensions().get::<AuditDetail>();
        accounts.audit(&identity, method.as_str(), &path, created.as_deref(), detail).await;
    }
    Ok(response)
}

async fn admins_only(
    State(accounts): State<Accounts>,
    identity: Identity,
    request: Request,
    next: Next,
) -> Result<Response, ApiError> {
    if let Err(refusal) = accounts.check_operator(&identity) {
        unread_body::drain_request(request).await;
        return Err(refusal);
    }
    Ok(next.run(request).await)
}
