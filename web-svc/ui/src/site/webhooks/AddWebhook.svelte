<script lang="ts">
  import { explain, RequestFailed, type Explanation } from '../../api/problem';
  import { addWebhook } from '../../api/site/webhooks';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import ListCheckbox from '../../components/fields/ListCheckbox.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import { EVENT_TYPES } from './webhook-texts';

  interface Props {
    onAdd(): void;
    onDone(): void;
  }
  const { onAdd, onDone }: Props = $props();

  const attempt = new Attempt();
  let url = $state('');
  let events: string[] = $state(['video.ready']);
  let secret: string | null = $state(null);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const add = async (): Promise<void> => {
      secret = (await addWebhook({ url: url.trim(), events })).secret ?? null;
    };
    if (await attempt.run(add, explainAddress)) onAdd();
  }

  function explainAddress(error: unknown): Explanation {
    if (!(error instanceof RequestFailed) || error.problem.status !== 422) return explain(error);
    const todo = error.problem.code === 'private-address' ? m.webhooks_private_hint() : m.webhooks_url_rules();
    return { what: m.webhooks_not_allowed(), why: null, todo, reference: null };
  }
</script>

{#if secret}
  <p>{m.webhooks_secret_once()}</p>
  <CopyField label={m.webhooks_secret()} value={secret} />
  <div class="form-buttons"><button class="button primary" type="button" onclick={onDone}>{m.shell_done()}</button></div>
{:else}
  <form class="form" onsubmit={submit}>
    <label class="field">
      {m.webhooks_url()}
      <input class="input" type="url" placeholder="https://" autocomplete="off" maxlength={2000} required data-focus bind:value={url} />
    </label>
    <fieldset class="field">
      <legend>{m.webhooks_events()}</legend>
      {#each Object.entries(EVENT_TYPES) as [type, name] (type)}
        <label class="check-row">
          <ListCheckbox value={type} among={Object.keys(EVENT_TYPES)} bind:chosen={events} /><span>
            {name()} <code class="muted">{type}</code>
          </span>
        </label>
      {/each}
    </fieldset>
    <p class="muted">{m.webhooks_private_videos()}</p>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <div class="form-buttons">
      <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
      <button class="button primary" type="submit" disabled={attempt.busy || events.length === 0}>{m.webhooks_create()}</button>
    </div>
  </form>
{/if}

<style>
  code {
    margin-left: var(--space-1);
    font-size: var(--text-xs);
  }
</style>
