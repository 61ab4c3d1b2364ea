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
  window.ui = window.SwaggerUIBundle({
    url: '/openapi.json',
    dom_id: '#swagger-ui',
    deepLinking: true,
    // The default would tell swagger.io the address of this service.
    validatorUrl: null,
    plugins: [emptyOptionalFields],
    requestInterceptor: signRequest,
  });
});
