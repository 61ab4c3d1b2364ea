<!-- The buttons beside the heading of the people. Phones have all but the main one in a menu. -->
<script lang="ts">
  import { Ellipsis, FileUp, GraduationCap, QrCode, Smartphone, UserPlus, Users } from 'lucide';
  import { MediaQuery } from 'svelte/reactivity';
  import Icon from '../../../components/Icon.svelte';
  import Menu from '../../../components/menu/Menu.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    onTask(task: 'add' | 'class' | 'import' | 'list' | 'factor'): void;
  }
  const { onTask }: Props = $props();

  const isPhone = new MediaQuery('max-width: 39.99rem');
  const entries = $derived([
    { label: m.people_groups(), icon: Users, onSelect: () => onTask('list') },
    { label: m.year_title(), icon: GraduationCap, href: '/year-end' },
    { label: m.account_factor(), icon: Smartphone, onSelect: () => onTask('factor') },
    { label: m.people_import(), icon: FileUp, onSelect: () => onTask('import') },
    { label: m.people_invite_class(), icon: QrCode, onSelect: () => onTask('class') },
  ]);
</script>

<div class="chips">
  {#if !isPhone.current}
    {#each entries as { label, icon, href, onSelect } (icon)}
      {#if href}
        <a class="button" {href}><Icon {icon} />{label}</a>
      {:else}
        <button class="button" type="button" onclick={onSelect}><Icon {icon} />{label}</button>
      {/if}
    {/each}
  {/if}
  <button class="button primary" type="button" onclick={() => onTask('add')}><Icon icon={UserPlus} />{m.people_add()}</button>
  {#if isPhone.current}<Menu label={m.shell_more_about({ title: m.shell_people() })} {entries}><Icon icon={Ellipsis} /></Menu>{/if}
</div>
