<script lang="ts">
  import { Upload } from 'lucide';
  import type { Site } from '../../api/site/site';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { accentStyle } from '../../components/branding/accent-shades';
  import SiteMark from '../../components/branding/SiteMark.svelte';

  const { name, logo, accent, hide_name, hasLink }: Pick<Site, 'name' | 'logo' | 'accent' | 'hide_name'> & { hasLink: boolean } = $props();
</script>

<section aria-label={m.site_preview()} style={accentStyle(accent)}>
  <h2>{m.site_preview()}</h2>
  {#each ['light', 'dark'] as theme (theme)}
    <div class="window" data-theme={theme} role="img" aria-label={theme === 'light' ? m.shell_theme_light() : m.shell_theme_dark()}>
      <div class="bar"><span class="brand"><SiteMark {name} {logo} {hide_name} /></span></div>
      <div class="content">
        <span class="button primary"><Icon icon={Upload} />{m.shell_upload()}</span>
        <span class="selected">{m.shell_videos()}</span>
        <span class="link-button">{m.shell_show_all()}</span>
        {#if hasLink}<span class="link">{m.shell_legal()}</span>{/if}
      </div>
    </div>
  {/each}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.375rem;
  }

  h2 {
    font-size: var(--text-m);
    font-weight: 600;
  }

  .window {
    overflow: hidden;
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    background: var(--surface);
    pointer-events: none;
  }

  .bar {
    display: flex;
    height: var(--topbar);
    padding: 0 var(--space-4);
    background: var(--shell);
  }

  .content {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-3);
    padding: var(--space-4);
  }

  .selected {
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius-m);
    background: var(--accent-soft);
    color: var(--accent);
    font-weight: 600;
  }

  .link {
    flex-basis: 100%;
    color: var(--text-muted);
    font-size: var(--text-xs);
    text-decoration: underline;
  }
</style>
