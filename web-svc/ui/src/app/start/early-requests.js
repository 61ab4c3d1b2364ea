// Requests the video with which a visit begins, its manifest and the player's engine, while the entry is still on its way.
// head-start.ts copies it into index.html. The page also works if a proxy's content security policy forbids that.
(() => {
  const TIMEOUT_MS = 20_000;
  const query = new URLSearchParams(location.search);
  const groups = document.currentScript.dataset;
  const preloads = new Map();

  function preloadFile(href) {
    // With the default priority, Chromium would wait for the page's styles first.
    const kind = href.endsWith('.css') ? { rel: 'preload', as: 'style' } : { rel: 'modulepreload', fetchPriority: 'high' };
    const link = Object.assign(document.createElement('link'), { href, crossOrigin: 'anonymous' }, kind);
    document.head.append(link);
    return link.relList.supports(link.rel) && new Promise((resolve) => (link.onload = link.onerror = resolve));
  }

  function preload(...names) {
    const files = names.flatMap((name) => groups[name].split(' '));
    for (const file of files) if (!preloads.has(file)) preloads.set(file, preloadFile(file));
    return Promise.all(files.map((file) => preloads.get(file)));
  }

  /** The page repeats a request that fails, and explains the error. */
  function send(address, init) {
    return fetch(address, { ...init, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => null);
  }

  function read(response, format) {
    return response?.ok ? response[format]().catch(() => null) : null;
  }

  function firstVideoIn(content) {
    if (!content?.items) return content;
    const chosen = location.pathname.startsWith('/cs/') && query.get('v');
    return content.items.find(({ id, state }) => (chosen ? id === chosen : state !== 'failed')) ?? null;
  }

  async function loadManifest(video) {
    const hasMediaSource = 'MediaSource' in window || 'ManagedMediaSource' in window;
    return hasMediaSource && video?.state === 'ready' && video.playback ? read(await send(video.playback.dash), 'text') : null;
  }

  function ask(address, init) {
    const response = send(address, init);
    const video = response.then((answer) => read(answer?.clone(), 'json')).then(firstVideoIn);
    window.headStart.answer = { address, response, video, manifest: video.then(loadManifest) };
    void preload('engine');
  }

  window.headStart = { preload, ask };
  const [, folder, name] = /^\/(v|s|cs|embed|embed\/(?:s|c|cs))\/([\w-]+)$/.exec(location.pathname) ?? [];
  const withoutPassword = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
  const collection = folder === 'v' && query.get('c');
  if (!folder) void preload('page');
  else if (folder.endsWith('cs')) ask(`/api/v1/collection-links/${name}`, withoutPassword);
  else if (folder.endsWith('s')) ask(`/api/v1/links/${name}`, withoutPassword);
  else if (folder === 'embed/c') ask(`/api/v1/collections/${name}/videos`);
  else ask(`/api/v1/videos/${name}${collection ? `?${new URLSearchParams({ collection })}` : ''}`);
})();
