// Requests a video and the player's files while the page's own code is still on its way.
// The content security policy forbids inline scripts, so head-start.ts adds this file to index.html.
(() => {
  const [, folder, id] = /^\/(v|s|cs|embed|embed\/(?:s|c|cs))\/([\w-]+)$/.exec(location.pathname) ?? [];
  if (!folder) return;

  function preload(href, attributes) {
    document.head.append(Object.assign(document.createElement('link'), { href, crossOrigin: 'anonymous' }, attributes));
  }

  if (folder === 'v' || folder === 'embed') {
    // The browser passes the response to `getVideo` only if both use the same address.
    const collection = folder === 'v' && new URLSearchParams(location.search).get('c');
    const query = collection ? `?${new URLSearchParams({ collection })}` : '';
    preload(`/api/v1/videos/${id}${query}`, { rel: 'preload', as: 'fetch' });
  }
  for (const file of document.currentScript.dataset.player.split(' ')) {
    preload(file, file.endsWith('.css') ? { rel: 'preload', as: 'style' } : { rel: 'modulepreload' });
  }
  // The first formatter loads the data of all others. The processor has time for that now.
  setTimeout(() => new Intl.ListFormat());
})();
