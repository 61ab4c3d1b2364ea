//! The claims of an identity provider about a person.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

/// Microsoft Entra ID sends this claim instead of `email_verified`, if the owner of the address's domain is verified.
const VERIFIED_DOMAIN: &str = "xms_edov";

/// The claims of a verified id token, and possibly those of the `UserInfo` endpoint.
#[derive(Debug, Clone, serde::Deserialize)]
pub(crate) struct ProviderClaims(Map<String, Value>);

impl ProviderClaims {
    /// Reads the claims of an id token whose signature has been verified.
    pub(super) fn of(verified_token: &str) -> Option<Self> {
        super::id_token::payload(verified_token).map(Self)
    }

    /// Adds the claims that only `user_info` has. Returns `None` if it describes another person (`OpenID` Connect Core,
    /// section 5.3.2).
    pub(super) fn completed_with(mut self, mut user_info: Map<String, Value>) -> Option<Self> {
        if user_info.get("sub") != self.0.get("sub") {
            return None;
        }
        // A verification only applies to the address that came with it.
        if user_info.get("email") != self.0.get("email") {
            let other = if self.has("email") { &mut user_info } else { &mut self.0 };
            other.remove("email_verified");
            other.remove(VERIFIED_DOMAIN);
        }
        user_info.retain(|name, _| !self.has(name));
        self.0.extend(user_info);
        Some(self)
    }

    /// Returns true if the provider has sent this claim.
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|value| !value.is_null())
    }

    /// Returns true if the provider has sent any name of the person. AD FS sends only `upn` and `unique_name`.
    pub(super) fn has_name(&self) -> bool {
        ["name", "preferred_username", "email", "upn", "unique_name"].iter().any(|name| self.has(name))
    }

    /// Identifies the person: the provider and the provider's id for the person.
    pub(crate) fn identity(&self) -> Option<(&str, &str)> {
        Some((self.text("iss")?, self.text("sub")?))
    }

    /// The values of a claim, which may be a text or a list of texts.
    pub(super) fn texts(&self, name: &str) -> BTreeSet<String> {
        match self.0.get(name) {
            Some(Value::String(text)) => BTreeSet::from([text.clone()]),
            Some(Value::Array(values)) => values.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
            _ => BTreeSet::new(),
        }
    }

    /// Returns true if the provider has left out a claim. Microsoft Entra ID does this if a person has too many groups.
    pub(super) fn is_left_out(&self, name: &str) -> bool {
        !self.has(name) && self.0.get("_claim_names").is_some_and(|left_out| left_out.get(name).is_some())
    }

    /// Returns true if the provider has checked that the e-mail address belongs to the person. Some providers send this
    /// as a text.
    pub(super) fn has_verified_email(&self) -> bool {
        self.is_true("email_verified")
    }

    /// The address for mails, if the provider has verified it or its domain. A verified domain admits nobody.
    pub(crate) fn verified_email(&self) -> Option<&str> {
        let is_verified =
            if self.has("email_verified") { self.has_verified_email() } else { self.is_true(VERIFIED_DOMAIN) };
        self.text("email").filter(|address| is_verified && triton_api::rest::mail::is_address(address))
    }

    /// The name that others see.
    pub(crate) fn display_name(&self) -> Option<&str> {
        self.text("name")
    }

    /// A user name that the person would recognise.
    pub(crate) fn user_name(&self) -> &str {
        let of_email = || self.text("email").and_then(|email| email.split('@').next());
        self.text("preferred_username").or_else(of_email).or_else(|| self.display_name()).unwrap_or("user")
    }

    fn is_true(&self, name: &str) -> bool {
        self.0.get(name) == Some(&Value::Bool(true)) || self.text(name) == Some("true")
    }

    fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_str().map(str::trim).filter(|text| !text.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
    use serde_json::json;

    use super::*;

    #[test]
    fn claims_are_texts_or_lists() {
        let payload =
            json!({"iss": "https://a", "sub": "7", "email": "anna@example.com", "groups": ["a", "b", 1], "hd": "x"});
        let token = format!("x.{}.y", URL_SAFE_NO_PAD.encode(payload.to_string()));
        let claims = ProviderClaims::of(&token).unwrap();
        assert_eq!((claims.identity(), claims.user_name()), (Some(("https://a", "7")), "anna"));
        assert_eq!(claims.texts("groups"), BTreeSet::from(["a".to_owned(), "b".to_owned()]));
        assert_eq!(claims.texts("hd"), BTreeSet::from(["x".to_owned()]));
        assert!(claims.texts("nothing").is_empty() && ProviderClaims::of("x.y").is_none());
    }

    #[test]
    fn user_info_completes_the_id_token_but_verifies_no_other_address() {
        let complete = |token, user_info| {
            let claims: ProviderClaims = serde_json::from_value(token).unwrap();
            claims.completed_with(serde_json::from_value(user_info).unwrap())
        };
        let user_info = json!({"iss": "https://b", "sub": "7", "name": "Anna", "email": "a@b", "email_verified": true});
        let claims = complete(json!({"iss": "https://a", "sub": "7"}), user_info.clone()).unwrap();
        assert_eq!((claims.identity(), claims.display_name()), (Some(("https://a", "7")), Some("Anna")));
        assert!(claims.has_verified_email());
        assert!(complete(json!({"sub": "8"}), user_info.clone()).is_none());
        assert!(!complete(json!({"sub": "7", "email": "boss@b"}), user_info).unwrap().has_verified_email());
        let unverified = json!({"sub": "7", "email": "boss@b"});
        assert!(!complete(json!({"sub": "7", "email_verified": true}), unverified).unwrap().has_verified_email());
    }

    #[test]
    fn verified_domain_gives_only_the_address_that_came_with_it() {
        let address = "anna@school.example";
        for (token, is_taken) in [
            (json!({"email": address, "xms_edov": true}), true),
            (json!({"email": address, "xms_edov": false}), false),
            (json!({"email": address}), false),
            (json!({"email": address, "xms_edov": true, "email_verified": false}), false),
            (json!({"xms_edov": true}), false),
        ] {
            let claims: ProviderClaims = serde_json::from_value(token).unwrap();
            let claims = claims.completed_with(Map::from_iter([("email".to_owned(), json!(address))])).unwrap();
            assert_eq!(claims.verified_email(), is_taken.then_some(address), "{claims:?}");
        }
    }
}
