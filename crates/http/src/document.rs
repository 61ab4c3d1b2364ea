//! The common parts of the services' OpenAPI documents.

use std::{
    collections::HashSet,
    sync::{Arc, LazyLock},
};

use axum::{Json, Router, response::IntoResponse as _, routing::get};
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use serde_json::Value;
use triton_api::{Problem, rest::problem::PROBLEM_JSON, secret::SIGNATURE_HEADER};
use utoipa::{
    PartialSchema as _,
    openapi::{
        Components, ComponentsBuilder, Content, InfoBuilder, LicenseBuilder, OpenApi, OpenApiBuilder, Ref, RefOr,
        ResponseBuilder, ServerBuilder,
        path::{Operation, PathItem},
        security::{ApiKey, ApiKeyValue, SecurityRequirement, SecurityScheme},
        tag::TagBuilder,
    },
};
use utoipa_swagger_ui::SwaggerUi;

const SECURITY: &str = "clusterSignature";

/// Creates a document without routes, for `OpenApiRouter::with_openapi(document::base(...))`.
///
/// `tags` are the tags of the routes with their descriptions. The tag `service`, for health and metrics, is added.
pub fn base(title: &str, description: &str, server: &str, tags: &[(&str, &str)]) -> OpenApi {
    let license =
        LicenseBuilder::new().name("MIT OR Apache-2.0").url(Some("https://spdx.org/licenses/MIT.html")).build();
    let info = InfoBuilder::new()
        .title(title)
        .version(env!("CARGO_PKG_VERSION"))
        .description(Some(description))
        .license(Some(license))
        .build();
    let tags = tags.iter().chain(&[("service", "Health and metrics.")]);
    OpenApiBuilder::new()
        .info(info)
        .servers(Some([ServerBuilder::new().url(server).description(Some("The default address.")).build()]))
        .tags(Some(tags.map(|(name, text)| TagBuilder::new().name(*name).description(Some(*text)).build())))
        .security(Some([SecurityRequirement::default(), SecurityRequirement::new::<_, _, &str>(SECURITY, [])]))
        .components(Some(components()))
        .build()
}

fn components() -> Components {
    let signature = ApiKeyValue::with_description(
        SIGNATURE_HEADER,
        "`seconds.nonce.mac`: a keyed BLAKE3 MAC over the method, the path with the query, the time and the nonce. \
         The nonce names the receiver and the hash of the content. \
         Required only if the service was started with a cluster secret. \
         Only in the service's own page `/docs`, enter the secret itself: the page signs with it, and never sends it.",
    );
    ComponentsBuilder::new()
        .schema("Problem", Problem::schema())
        .security_scheme(SECURITY, SecurityScheme::ApiKey(ApiKey::Header(signature)))
        .response("ClientError", problem_response("The request was refused. `type` and `detail` explain why."))
        .response("ServerError", problem_response("The service could not answer the request. Try again later."))
        .build()
}

fn problem_response(description: &str) -> utoipa::openapi::Response {
    ResponseBuilder::new().description(description).content(PROBLEM_JSON, problem_content()).build()
}

fn problem_content() -> Content {
    Content::new(Some(Ref::from_schema_name("Problem")))
}

/// Completes the document of all routes. Gives every error its problem document, adds the responses `4XX` and `5XX` to
/// every operation, and removes unused schemas: utoipa inlines the `T` of a `Page<T>`, but lists its schema anyway.
pub fn finish(mut document: OpenApi) -> OpenApi {
    for item in document.paths.paths.values_mut() {
        // An answer to HEAD has no body.
        let head = item.head.take();
        operations(item).for_each(describe_problems);
        item.head = head;
        for operation in operations(item) {
            let responses = &mut operation.responses.responses;
            for (range, name) in [("4XX", "ClientError"), ("5XX", "ServerError")] {
                let reference = RefOr::Ref(Ref::from_response_name(name));
                responses.entry(range.to_owned()).or_insert(reference);
            }
        }
    }
    drop_unused_schemas(&mut document);
    refine(document)
}

fn describe_problems(operation: &mut Operation) {
    for (status, response) in &mut operation.responses.responses {
        if let RefOr::T(response) = response
            && status.starts_with(['4', '5'])
            && response.content.is_empty()
        {
            response.content.insert(PROBLEM_JSON.to_owned(), problem_content().into());
        }
    }
}

/// Adds details that utoipa leaves out: the ranges of unsigned integers, and that parameters cannot be null.
fn refine(document: OpenApi) -> OpenApi {
    let refined = serde_json::to_value(&document).and_then(|mut value| {
        refine_schemas(&mut value);
        serde_json::from_value(value)
    });
    // If this fails, the committed document differs, and a test of xtask reports it.
    refined.unwrap_or(document)
}

fn refine_schemas(value: &mut Value) {
    match value {
        Value::Object(object) => {
            // utoipa writes `u-int32` instead of the registered name.
            let range = match object.get("format").and_then(Value::as_str) {
                Some("u-int8") => Some(("uint8", u64::from(u8::MAX))),
                Some("u-int16") => Some(("uint16", u64::from(u16::MAX))),
                Some("u-int32") => Some(("uint32", u64::from(u32::MAX))),
                Some("u-int64") => Some(("uint64", u64::MAX)),
                _ => None,
            };
            if let Some((format, maximum)) = range {
                object.insert("format".to_owned(), format.into());
                object.entry("maximum").or_insert(maximum.into());
            }
            if object.contains_key("in")
                && let Some(schema) = object.get_mut("schema")
            {
                remove_null(schema);
            }
            object.values_mut().for_each(refine_schemas);
        }
        Value::Array(items) => items.iter_mut().for_each(refine_schemas),
        _ => {}
    }
}

fn remove_null(schema: &mut Value) {
    if let Some(Value::Array(types)) = schema.get_mut("type") {
        types.retain(|name| name != "null");
        if let [name] = types.as_slice() {
            schema["type"] = name.clone();
        }
    }
    if let Some(Value::Array(choices)) = schema.get_mut("oneOf") {
        choices.retain(|choice| choice["type"] != "null");
        if let [choice] = choices.as_slice() {
            *schema = choice.clone();
        }
    }
}

fn drop_unused_schemas(document: &mut OpenApi) {
    loop {
        // References are found by searching the document's text. If it cannot be serialised, keep all schemas.
        let Ok(text) = serde_json::to_string(document) else { return };
        let Some(components) = document.components.as_mut() else { return };
        let before = components.schemas.len();
        let references = text.split("\"#/components/schemas/").skip(1);
        let used: HashSet<&str> = references.filter_map(|rest| rest.split('"').next()).collect();
        components.schemas.retain(|name, _| used.contains(name.as_str()));
        // Removing a schema can make others unused. The next round removes them.
        if components.schemas.len() == before {
            return;
        }
    }
}

fn operations(item: &mut PathItem) -> impl Iterator<Item = &mut Operation> {
    [
        &mut item.get,
        &mut item.put,
        &mut item.post,
        &mut item.delete,
        &mut item.options,
        &mut item.head,
        &mut item.patch,
        &mut item.trace,
    ]
    .into_iter()
    .flatten()
}

/// Serves Swagger UI at `/docs` and the document at `/openapi.json`. The page loads nothing from other hosts.
///
/// The first request for the document calls `assemble`, because that would be a large part of every start.
pub fn docs(assemble: impl FnOnce() -> OpenApi + Send + 'static) -> Router {
    let document = Arc::new(LazyLock::new(|| {
        let mut document = assemble();
        // Clients resolve this against the document's address, so it is right under every name and behind proxies.
        document.servers = Some(vec![ServerBuilder::new().url("/").description(Some("This service.")).build()]);
        document
    }));
    let script = |text: &'static str| {
        get(move || std::future::ready(([(CONTENT_TYPE, "text/javascript"), (CACHE_CONTROL, "no-cache")], text)))
    };
    let page: Router = SwaggerUi::new("/docs").into();
    page.route("/openapi.json", get(move || std::future::ready(Json(LazyLock::force(&document)).into_response())))
        .route("/docs/swagger-initializer.js", script(include_str!("../swagger/swagger-initializer.js")))
        .route("/docs/first-steps.mjs", script(include_str!("../swagger/first-steps.mjs")))
        .route("/docs/operation-filter.mjs", script(include_str!("../swagger/operation-filter.mjs")))
        .route("/docs/small-documents.mjs", script(include_str!("../swagger/small-documents.mjs")))
        .route("/docs/sign-request.mjs", script(include_str!("../swagger/sign-request.mjs")))
        .route("/docs/blake3.mjs", script(include_str!("../swagger/blake3.mjs")))
}
