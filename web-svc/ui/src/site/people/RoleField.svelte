<script lang="ts">
  import { ROLES, type Role } from '../../api/accounts/accounts';
  import { m } from '../../paraglide/messages';

  interface Props {
    value: Role;
  }
  let { value = $bindable() }: Props = $props();
</script>

<label class="field">
  {m.people_role()}
  <select class="input" bind:value>
    {#each ROLES as role (role.value)}<option value={role.value}>{role.name()} – {role.explanation()}</option>{/each}
  </select>
</label>
