<script lang="ts">
  import { untrack } from 'svelte';
  import { addPlatform, changePlatform, type Platform } from '../../../api/site/lti';
  import { explain, RequestFailed, type Explanation } from '../../../api/problem';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    /** Without it, the form connects a new one. */
    platform?: Platform;
    onSave(): Promise<void>;
    onDone(): void;
  }
  const { platform, onSave, onDone }: Props = $props();

  const ADDRESSES = [
    ['auth_url', m.lti_auth_url],
    ['token_url', m.lti_token_url],
    ['jwks_url', m.lti_jwks_url],
  ] as const;

  const attempt = new Attempt();
  // The page reloads its list, which must not overwrite the typed text.
  const before = untrack(() => platform);
  const identity = $state({ issuer: before?.issuer ?? '', client_id: before?.client_id ?? '' });
  const draft = $state({
    name: before?.name ?? '',
    auth_url: before?.auth_url ?? '',
    token_url: before?.token_url ?? '',
    jwks_url: before?.jwks_url ?? '',
    counts_as_accounts: before?.counts_as_accounts ?? false,
  });
  let deployments = $state(before?.deployment_ids.join('\n') ?? '');
  let origins = $state(before?.frame_origins.join('\n') ?? '');

  const linesOf = (text: string): string[] => text.split('\n').flatMap((line) => line.trim() || []);

  async function save(): Promise<void> {
    const frame_origins = linesOf(origins).map((origin) => origin.replace(/\/$/, ''));
    const settings = { ...draft, deployment_ids: linesOf(deployments), frame_origins };
    if (before) await changePlatform(before.id, settings);
    else await addPlatform({ ...settings, issuer: identity.issuer.trim(), client_id: identity.client_id.trim() });
    await onSave();
    onDone();
  }

  /** Only the server's English text names the wrong value. */
  function explainValues(error: unknown): Explanation {
    if (!(error instanceof RequestFailed) || ![400, 409, 422].includes(error.problem.status)) return explain(error);
    return { what: m.lti_not_saved(), why: error.problem.detail ?? null, todo: m.lti_not_saved_hint(), reference: null };
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(save, explainValues);
  }
</script>

<form class="form" autocomplete="off" onsubmit={submit}>
  <label class="field">{m.lti_name()}<input class="input" required placeholder="Moodle" bind:value={draft.name} /></label>
  {#if !before}
    <label class="field">{m.lti_issuer()}<input class="input" required placeholder="https://" bind:value={identity.issuer} /></label>
    <label class="field">{m.lti_client_id()}<input class="input" required bind:value={identity.client_id} /></label>
  {/if}
  <label class="field">
    {m.lti_deployments()}
    <textarea class="input" rows="2" bind:value={deployments}></textarea>
    <span class="hint">{m.lti_deployments_hint()}</span>
  </label>
  {#each ADDRESSES as [key, label] (key)}
    <label class="field">{label()}<input class="input" type="url" required placeholder="https://" bind:value={draft[key]} /></label>
  {/each}
  <label class="field">
    {m.lti_frame_origins()}
    <textarea class="input" rows="2" bind:value={origins}></textarea>
    <span class="hint">{m.lti_frame_origins_hint()}</span>
  </label>
  <div class="field">
    <label class="check-row">
      <input class="switch" type="checkbox" role="switch" bind:checked={draft.counts_as_accounts} />{m.lti_counts_as_accounts()}
    </label>
    <p class="hint">{m.lti_counts_as_accounts_hint()}</p>
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" disabled={attempt.busy}>{before ? m.shell_save() : m.lti_connect_now()}</button>
  </div>
</form>
