//! The local authority's certificate, and the page that explains how to install it.
//!
//! The page is one document without scripts. The usual page needs the API, which a new device cannot reach yet.

use std::sync::Arc;

use axum::{
    Extension,
    extract::State,
    response::{Html, IntoResponse, Response},
};
use http::{HeaderMap, header};
use qrcode::{QrCode, render::svg};
use quick_xml::escape::escape;
use triton_api::rest::certificate::route;
use triton_http::{ApiError, public_url::own_origin, server::tls::Encrypted};

use super::HttpsSite;
use crate::{
    base::catalogue::Catalogue,
    operation::{https::RootCertificate, plain_document},
};

pub(super) async fn authority(State(site): State<Arc<HttpsSite>>) -> Result<Response, ApiError> {
    // iOS installs by the media type, and Windows by the end of the name.
    let headers = [
        (header::CONTENT_TYPE, "application/x-x509-ca-cert"),
        (header::CONTENT_DISPOSITION, "inline; filename=\"tritontube.crt\""),
        (header::CACHE_CONTROL, "no-store"),
    ];
    Ok((headers, root(&site)?.pem).into_response())
}

pub(super) async fn page(
    State(site): State<Arc<HttpsSite>>,
    encrypted: Option<Extension<Encrypted>>,
    request: HeaderMap,
) -> Result<Response, ApiError> {
    let (root, public_url) = (root(&site)?, &site.https.settings.public_url);
    let used = own_origin(None, &request).filter(|origin| encrypted.is_none() && origin.contains(public_url.host()));
    let origin = used.unwrap_or_else(|| format!("http://{}:{}", public_url.host(), site.plain_port));
    let address = format!("{}{}", origin.trim_end_matches(":80"), route::TRUST);
    let code = QrCode::new(&address).map_err(|_| ApiError::bad_request("The host name is too long."))?;
    let code = code.render::<svg::Color<'_>>().build();
    let (catalogue, content) = Catalogue::for_request(&request).document("trust.html");
    let page = plain_document::of(catalogue, &catalogue.text("trust-title", &[]), &content)
        .replace("{code}", code.find("<svg").and_then(|start| code.get(start..)).unwrap_or_default())
        // A line may break after each byte.
        .replace("{fingerprint}", &root.fingerprint.replace(':', ":<wbr>"))
        .replace("{name}", &escape(public_url.host()))
        .replace("{site}", &escape(public_url.as_str()))
        .replace("{address}", &escape(address.as_str()));
    Ok((plain_document::HEADERS, Html(page)).into_response())
}

fn root(site: &HttpsSite) -> Result<RootCertificate, ApiError> {
    site.https.root().ok_or_else(|| ApiError::not_found("This site has no authority of its own to install."))
}
