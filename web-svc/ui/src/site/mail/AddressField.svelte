<script lang="ts">
  import { ADDRESS_CHARS_MAX } from '../../api/accounts/mail';

  interface Props {
    label: string;
    value: string;
    hint?: string;
    required?: boolean;
    isOwn?: boolean;
  }
  let { label, value = $bindable(), hint, required = false, isOwn = false }: Props = $props();
</script>

<label class="field">
  {label}
  <input class="input" type="email" autocomplete={isOwn ? 'email' : 'off'} maxlength={ADDRESS_CHARS_MAX} {required} bind:value />
  {#if hint}<span class="hint">{hint}</span>{/if}
</label>
