<!-- Creates or changes the person's channel. -->
<script lang="ts">
  import { ImageUp } from 'lucide';
  import { untrack } from 'svelte';
  import { NAME_CHARS_MAX, type User } from '../../api/accounts/accounts';
  import { Attempt } from '../../api/attempt.svelte';
  import { changeChannelPicture, saveChannel, type Channel } from '../../api/library/channels';
  import { DESCRIPTION_CHARS_MAX } from '../../api/video';
  import Avatar from '../../components/Avatar.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { HANDLE_CHARS_MAX, suggestHandle } from './handles';
  import { ownChannel } from './own-channel.svelte';

  interface Props {
    user: User;
    /** Null creates one. The form reads it once. */
    channel: Channel | null;
    onSave: (channel: Channel) => void;
    onClose: () => void;
  }
  const { user, channel, onSave, onClose }: Props = $props();

  const id = $props.id();
  const first = untrack(() => channel);
  const saving = new Attempt();
  let open = $state(true);
  let name = $state(first?.name ?? '');
  let typedHandle: string | null = $state(first?.handle ?? null);
  let about = $state(first?.about ?? '');
  let showsEarlierWork = $state(false);
  /** Undefined while the picture stays as it is. */
  let file: File | null | undefined = $state.raw();
  let fileInput: HTMLInputElement | undefined = $state();

  const handle = $derived(typedHandle ?? suggestHandle(name));
  const chosenPicture = $derived(file && URL.createObjectURL(file));
  const picture = $derived(file === undefined ? first?.picture : chosenPicture);

  $effect(() => {
    const url = chosenPicture;
    return () => url && URL.revokeObjectURL(url);
  });

  $effect(() => {
    if (!open) onClose();
  });

  async function save(): Promise<void> {
    let saved = await saveChannel(user.id, { handle, name, about: about.trim(), earlier_work: first ? undefined : showsEarlierWork });
    // The channel exists now, even if its picture is refused.
    ownChannel.current = saved;
    if (file !== undefined) saved = await changeChannelPicture(user.id, file);
    ownChannel.current = saved;
    onSave(saved);
    open = false;
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void saving.run(save);
  }
</script>

<Dialog title={first ? m.channels_edit() : m.channels_create()} bind:open>
  <form {id} class="form" onsubmit={submit}>
    <p class="muted">{m.channels_public_hint()}</p>
    <label class="field">
      {m.channels_name()}
      <input class="input" required pattern=".*\S.*" maxlength={NAME_CHARS_MAX} data-focus bind:value={name} />
    </label>
    <div class="field">
      <label for="{id}-handle">{m.channels_handle()}</label>
      <input
        id="{id}-handle"
        class="input"
        required
        pattern="@?[A-Za-z0-9][A-Za-z0-9_\-]{'{2,29}'}"
        maxlength={HANDLE_CHARS_MAX}
        autocapitalize="none"
        autocomplete="off"
        spellcheck="false"
        aria-describedby="{id}-hint"
        value={handle}
        oninput={({ currentTarget }) => (typedHandle = currentTarget.value.trim())}
      />
      <p id="{id}-hint" class="hint">
        {m.channels_handle_hint({ address: `${location.host}/@${handle.replace(/^@/, '').toLowerCase() || '…'}` })}
      </p>
    </div>
    <label class="field">
      {m.channels_about()}
      <textarea class="input" rows="4" maxlength={DESCRIPTION_CHARS_MAX} bind:value={about}></textarea>
    </label>
    <div class="chips">
      <Avatar name={name || '?'} {picture} />
      <button class="button" type="button" onclick={() => fileInput?.click()}><Icon icon={ImageUp} />{m.channels_choose_picture()}</button>
      {#if picture}<button class="button quiet" type="button" onclick={() => (file = null)}>{m.channels_remove_picture()}</button>{/if}
      <input
        type="file"
        accept="image/png,image/jpeg,image/webp"
        hidden
        bind:this={fileInput}
        onchange={() => (file = fileInput?.files?.[0] ?? file)}
      />
    </div>
    {#if !first}
      <label class="check-row"><input class="check" type="checkbox" bind:checked={showsEarlierWork} />{m.channels_earlier()}</label>
    {/if}
    {#if saving.error}<Notice error={saving.error} />{/if}
  </form>
  {#snippet footer()}
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="submit" form={id} disabled={saving.busy}>{first ? m.shell_save() : m.channels_create()}</button>
  {/snippet}
</Dialog>

<style>
  .chips > :global(.avatar) {
    width: 3.5rem;
    height: 3.5rem;
    font-size: var(--text-xl);
    object-fit: cover;
  }

  .hint {
    overflow-wrap: anywhere;
  }
</style>
