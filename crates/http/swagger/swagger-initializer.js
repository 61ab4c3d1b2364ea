/** Starts Swagger UI. This file replaces the one that comes with it. */

/** Swagger UI would fill optional form fields with invented values, such as the audience `public`, and send empty ones. */
function emptyOptionalFields({ React }) {
  const withProps = (changes) => (Original) => (props) => React.createElement(Original, { ...props, ...changes(props) });
  return {
    wrapComponents: {
      JsonSchemaForm: withProps((props) => (props.dispatchInitialValue && !props.required ? { dispatchInitialValue: false } : {})),
      ParameterIncludeEmpty: withProps(() => ({ isIncludedOptions: {} })),
    },
  };
}

addEventListener('load', async () => {
  const { signRequest } = await import('./sign-request.mjs');
  const { firstSteps, withPlaybackAddress } = await import('./first-steps.mjs');
  const { operationFilter } = await import('./operation-filter.mjs');
  const { smallDocuments } = await import('./small-documents.mjs');
  window.ui = window.SwaggerUIBundle({
    url: '/openapi.json',
    dom_id: '#swagger-ui',
    deepLinking: true,
    docExpansion: 'none',
    // The default would tell swagger.io the address of this service.
    validatorUrl: null,
    plugins: [emptyOptionalFields, firstSteps, operationFilter, smallDocuments],
    requestInterceptor: async (request) => signRequest(await withPlaybackAddress(request)),
  });
});
