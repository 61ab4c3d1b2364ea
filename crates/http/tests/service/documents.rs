use triton_http::{
    bare_routes, document,
    server::health_routes::{self, Readiness},
};
use utoipa_axum::router::OpenApiRouter;

use crate::Service;

#[tokio::test]
async fn document_and_swagger_ui_need_no_other_server() {
    let base = document::base("Test", "A test.", "http://127.0.0.1:1", &[("thing", "Things.")]);
    let readiness = Readiness::new(async || Ok(()));
    let (router, document) =
        OpenApiRouter::with_openapi(base).merge(health_routes::routes::<()>(readiness)).split_for_parts();
    let service = Service::start(router.merge(document::docs(|| document::finish(document)))).await;

    let document: serde_json::Value = service.get("/openapi.json").await.json().await.unwrap();
    assert_eq!(document["openapi"], "3.1.0");
    assert_eq!(document["servers"][0]["url"], "/");
    assert_eq!(document["info"]["version"], env!("CARGO_PKG_VERSION"));
    assert_eq!(document["paths"]["/healthz"]["get"]["responses"]["4XX"]["$ref"], "#/components/responses/ClientError");
    assert!(document["paths"]["/readyz"]["get"]["responses"]["503"].is_object());
    assert_eq!(document["components"]["schemas"]["Problem"]["properties"]["detail"]["type"], "string");

    let page = service.get("/docs/").await.text().await.unwrap();
    assert!(page.contains("swagger-ui-bundle.js") && !page.contains("https://"), "{page}");
    let start = service.get("/docs/swagger-initializer.js").await.text().await.unwrap();
    assert!(page.contains("swagger-initializer.js") && start.contains("validatorUrl: null"), "{start}");
    let script = service.get("/docs/swagger-ui-bundle.js").await;
    assert!(script.status() == 200 && script.bytes().await.unwrap().len() > 500_000);
}

#[tokio::test]
async fn routes_without_descriptions_answer_and_later_routes_are_described() {
    let table = || health_routes::routes::<()>(Readiness::new(async || Ok(()))).split_for_parts();
    let (router, bare) = bare_routes::without_descriptions(table);
    let (_, described) = table();

    assert_eq!(Service::start(router).await.get("/healthz").await.status(), 200);
    assert!(bare.paths.paths.keys().eq(described.paths.paths.keys()));
    for (document, has_responses) in [(bare, false), (described, true)] {
        let responses = &document.paths.paths["/healthz"].get.as_ref().unwrap().responses;
        assert_eq!(!responses.responses.is_empty(), has_responses);
    }
}
