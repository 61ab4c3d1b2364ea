<!-- "Add" and "Go live", for the people who manage a collection. -->
<script lang="ts">
  import { Inbox, Plus, Radio, Upload, Video } from 'lucide';
  import type { Collection, HandInLink } from '../../api/library/collections';
  import { titleOf } from '../../library/assignments/assignment-texts';
  import AssignmentForm from '../../library/assignments/AssignmentForm.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { deskPath, goLiveInPath, recordPath, uploadPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import type { OpenCollection } from '../../library/collections/open-collection.svelte';

  const { collection, page }: { collection: Collection; page: OpenCollection } = $props();

  let isAssigning = $state(false);

  const { id } = $derived(collection);
  const entries: MenuEntry[] = $derived([
    { label: m.collections_upload(), icon: Upload, href: uploadPath(id) },
    { label: m.shell_record(), icon: Video, href: recordPath(id) },
    { label: m.desk_assignment(), hint: m.desk_assignment_hint(), icon: Inbox, onSelect: () => (isAssigning = true) },
  ]);

  async function showAssignment(assignment: HandInLink): Promise<void> {
    await page.load();
    navigation.replace(deskPath(id, 'assignments'));
    toaster.show(m.desk_created({ title: titleOf(assignment) }));
  }
</script>

<Menu label={m.desk_add()} class="button" {entries}><Icon icon={Plus} />{m.desk_add()}</Menu>
<!-- The audience does not find an archived collection. -->
{#if !collection.archived}<a class="button" href={goLiveInPath(id)}><Icon icon={Radio} />{m.live_go()}</a>{/if}

{#if isAssigning}<AssignmentForm
    {collection}
    assignment={null}
    existing={page.assignments}
    onSave={showAssignment}
    onClose={() => (isAssigning = false)}
  />{/if}
