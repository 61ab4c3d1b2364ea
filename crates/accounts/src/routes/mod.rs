//! The routes of accounts, with their API documentation (tag `accounts`).

mod activity_routes;
pub(crate) mod bulk;
mod group_routes;
mod identity_routes;
pub(crate) mod invitation_routes;
mod leader_routes;
mod list_routes;
mod provider_routes;
mod request_routes;
mod session_routes;
mod token_routes;
mod user_routes;

use triton_http::routes;
use utoipa::openapi::{
    OpenApi,
    security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityRequirement, SecurityScheme},
};
use utoipa_axum::router::OpenApiRouter;

use self::bulk::{import_routes, password_link_routes, selection_routes};
use crate::{
    Accounts, identity::credentials::COOKIE, mail::routes as mail_routes, second_factor::routes as second_factor_routes,
};

/// The routes. They need the layer of [`Accounts::identify`].
pub fn routes() -> OpenApiRouter<Accounts> {
    OpenApiRouter::new()
        .routes(routes!(session_routes::show_session, session_routes::sign_in, session_routes::sign_out))
        .routes(routes!(session_routes::list_sessions))
        .routes(routes!(session_routes::delete_session))
        .routes(routes!(session_routes::set_up))
        .routes(routes!(provider_routes::begin))
        .routes(routes!(provider_routes::finish))
        .routes(routes!(list_routes::list_users, user_routes::create_user, selection_routes::edit_users))
        .routes(routes!(user_routes::show_user, user_routes::edit_user))
        .routes(routes!(list_routes::count_roles))
        .routes(routes!(identity_routes::link_identity))
        .routes(routes!(
            second_factor_routes::begin_second_factor,
            second_factor_routes::confirm_second_factor,
            second_factor_routes::delete_second_factor
        ))
        .routes(routes!(import_routes::import_users))
        .routes(routes!(mail_routes::reset_password))
        .routes(routes!(mail_routes::mail_password_link))
        .routes(routes!(mail_routes::confirm_email))
        .routes(routes!(mail_routes::unsubscribe, mail_routes::open_unsubscription))
        .routes(routes!(password_link_routes::create_password_link))
        .routes(routes!(password_link_routes::show_password_link, password_link_routes::use_password_link))
        .routes(routes!(group_routes::list_groups, group_routes::create_group))
        .routes(routes!(leader_routes::set_leaders))
        .routes(routes!(leader_routes::list_members))
        .routes(routes!(leader_routes::remove_member))
        .routes(routes!(invitation_routes::list_invitations, invitation_routes::create_invitation))
        .routes(routes!(
            invitation_routes::show_invitation,
            invitation_routes::accept_invitation,
            invitation_routes::delete_invitation
        ))
        .routes(routes!(request_routes::list, request_routes::create))
        .routes(routes!(request_routes::approve))
        .routes(routes!(request_routes::decline))
        .routes(routes!(token_routes::list_tokens, token_routes::create_token))
        .routes(routes!(token_routes::delete_token))
        .routes(routes!(activity_routes::list_activity))
}

/// Adds the ways to sign in to an API document.
pub fn document_security(api: &mut OpenApi) {
    let description =
        "The session of a browser. `POST /api/v1/session` sets it. Over https, the name begins with `__Host-`.";
    let cookie = ApiKeyValue::with_description(COOKIE, description);
    let token = HttpBuilder::new().scheme(HttpAuthScheme::Bearer).description(Some("An API token: `tt_…`."));
    let components = api.components.get_or_insert_default();
    components.add_security_scheme("session", SecurityScheme::ApiKey(ApiKey::Cookie(cookie)));
    components.add_security_scheme("apiToken", SecurityScheme::Http(token.build()));
    let ways = ["session", "apiToken"].map(|name| SecurityRequirement::new::<_, _, &str>(name, []));
    api.security.get_or_insert_default().extend(ways);
}
