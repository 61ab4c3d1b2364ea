<!-- The announced live videos. -->
<script lang="ts">
  import { Radio } from 'lucide';
  import type { UpcomingStream } from '../../api/library/channels';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { formatMoment } from '../../utilities/format';
  import { livePath } from '../../utilities/routing/route';
  import './sources.css';

  const { streams }: { streams: UpcomingStream[] } = $props();
</script>

{#if streams.length > 0}
  <section class="section">
    <div class="section-head"><h2>{m.live_upcoming()}</h2></div>
    <ul class="sources">
      {#each streams as { id, title, starts_at, channel } (id)}
        <li>
          <a class="source" href={livePath(id)}>
            <span class="avatar"><Icon icon={Radio} /></span>
            <span>
              <strong>{title}</strong>
              <span class="muted">{[formatMoment(starts_at), channel?.name].filter(Boolean).join(' · ')}</span>
            </span>
          </a>
        </li>
      {/each}
    </ul>
  </section>
{/if}
