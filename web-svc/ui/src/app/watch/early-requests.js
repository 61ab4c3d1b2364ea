// Requests a video, its manifest and the player's files while the page's own code is still on its way.
// head-start.ts copies it into index.html. The page also works if a proxy's content security policy forbids that.
(() => {
  const TIMEOUT_MS = 20_000;
  const [, folder, id] = /^\/(v|s|cs|embed|embed\/(?:s|c|cs))\/([\w-]+)$/.exec(location.pathname) ?? [];
  if (!folder) return;

  function preload(href, attributes) {
    document.head.append(Object.assign(document.createElement('link'), { href, crossOrigin: 'anonymous' }, attributes));
  }

  /** The page repeats a request that fails, and explains the error. */
  function load(address, format) {
    return fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS) })
      .then((response) => (response.ok ? response[format]() : null))
      .catch(() => null);
  }

  function loadManifest(video) {
    const hasMediaSource = 'MediaSource' in window || 'ManagedMediaSource' in window;
    return hasMediaSource && video?.state === 'ready' && video.playback ? load(video.playback.dash, 'text') : null;
  }

  if (folder === 'v') {
    const collection = new URLSearchParams(location.search).get('c');
    const query = collection ? `?${new URLSearchParams({ collection })}` : '';
    const video = load(`/api/v1/videos/${id}${query}`, 'json');
    window.earlyAnswers = { video, manifest: video.then(loadManifest) };
  } else if (folder === 'embed') {
    preload(`/api/v1/videos/${id}`, { rel: 'preload', as: 'fetch' });
  }
  for (const file of document.currentScript.dataset.player.split(' ')) {
    // With the default priority, Chromium would wait for the page's styles first.
    preload(file, file.endsWith('.css') ? { rel: 'preload', as: 'style' } : { rel: 'modulepreload', fetchPriority: 'high' });
  }
  // The first formatter loads the data of all others. The processor has time for that now.
  setTimeout(() => new Intl.ListFormat());
})();
