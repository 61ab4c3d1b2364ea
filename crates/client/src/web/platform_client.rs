//! The calls of the web service for learning platforms.

use http::Method;
use triton_api::{
    Page, PlatformId,
    rest::lti::{LtiRefusal, LtiTool, NewPlatform, Platform, PlatformPatch, RegistrationLink, route},
};

use crate::{ClientError, WebClient};

impl WebClient {
    /// The values that a platform needs.
    pub async fn lti_tool(&self) -> Result<LtiTool, ClientError> {
        self.get(route::TOOL).await
    }

    /// All platforms.
    pub async fn platforms(&self) -> Result<Page<Platform>, ClientError> {
        self.get(route::PLATFORMS).await
    }

    /// Connects a platform.
    pub async fn create_platform(&self, new: &NewPlatform) -> Result<Platform, ClientError> {
        self.call(Method::POST, route::PLATFORMS, Some(new)).await
    }

    /// Changes a platform.
    pub async fn edit_platform(&self, id: PlatformId, patch: &PlatformPatch) -> Result<Platform, ClientError> {
        self.call(Method::PATCH, &path(id), Some(patch)).await
    }

    /// Removes a platform.
    pub async fn delete_platform(&self, id: PlatformId) -> Result<(), ClientError> {
        self.send_delete(&path(id)).await
    }

    /// Creates an address with which one platform can register itself.
    pub async fn create_registration_link(&self) -> Result<RegistrationLink, ClientError> {
        self.post(route::REGISTRATION_LINKS).await
    }

    /// The last refused launches.
    pub async fn lti_refusals(&self) -> Result<Page<LtiRefusal>, ClientError> {
        self.get(route::REFUSALS).await
    }
}

fn path(id: PlatformId) -> String {
    route::PLATFORM.replace("{id}", &id.to_string())
}
