/** Swagger UI copies the whole document whenever a request is opened, which takes seconds. This gives it only the parts that it needs. */

const REFERENCE = /"#\/components\/(\w+)\/([^"/]+)/g;

/** The plug-in for Swagger UI. */
export function smallDocuments() {
  return {
    afterLoad() {
      const { resolveSubtree } = this.fn;
      this.fn.resolveSubtree = (document, path, options) => resolveSubtree(partFor(document, path), path, options);
    },
  };
}

function partFor(document, [section, route, method]) {
  if (section !== 'paths' || !method) return document;
  const paths = { [route]: { [method]: document.paths[route][method] } };
  const components = {};
  const addReferenced = (value) => {
    for (const [, kind, name] of JSON.stringify(value).matchAll(REFERENCE)) {
      components[kind] ??= {};
      if (name in components[kind]) continue;
      components[kind][name] = document.components[kind][name];
      addReferenced(components[kind][name]);
    }
  };
  addReferenced(paths);
  return { ...document, paths, components };
}
