// Sets the theme before the first paint. It is a file, because the content security policy of a proxy may forbid inline scripts.
(() => {
  const darkSystem = matchMedia('(prefers-color-scheme: dark)');

  function apply() {
    let choice = null;
    try {
      choice = localStorage.getItem('theme');
    } catch {
      // Some browsers forbid storage in frames of other sites.
    }
    const theme = choice ?? (darkSystem.matches ? 'dark' : 'light');
    document.documentElement.dataset.theme = theme;
    document.querySelector('meta[name=theme-color]').content = theme === 'dark' ? '#0a0d0e' : '#f1f4f4';
  }

  apply();
  darkSystem.addEventListener('change', apply);
  addEventListener('storage', apply);
  // src/utilities/theme.svelte.ts sends this after somebody has chosen a theme.
  addEventListener('theme-choice', apply);
})();
