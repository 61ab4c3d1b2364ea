<script lang="ts">
  import { Ban, ChevronDown, CircleCheck, Download, EllipsisVertical, KeyRound, Link, Pencil, Smartphone, Trash2, UserRound } from 'lucide';
  import { exportPath, linksWarning, roleName, ROLES, type Role, type User, type UserPatch } from '../../api/accounts/accounts';
  import Avatar from '../../components/Avatar.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import { formatQuota } from '../../utilities/format';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import type { PersonAction } from './PersonDialog.svelte';

  interface Props {
    person: User;
    isSelected: boolean;
    onToggle(isRange: boolean): void;
    /** Saves a change at once. `back` undoes it. */
    onChange(patch: UserPatch, back: UserPatch, text: string): void;
    onAction(action: PersonAction, role?: Role): void;
  }
  const { person, isSelected, onToggle, onChange, onAction }: Props = $props();

  const name = $derived(person.display_name);
  const isMe = $derived(person.id === session.user?.id);

  const roles: MenuEntry[] = $derived([
    {
      heading: m.people_role(),
      value: person.role,
      choices: ROLES.map((role) => ({ value: role.value, label: role.name(), hint: role.explanation() })),
      onChoose: (role) => choose(role as Role),
    },
  ]);

  const actions: MenuEntry[] = $derived([
    { label: m.people_edit(), icon: Pencil, onSelect: () => onAction('edit') },
    ...(isMe
      ? [{ label: m.shell_your_account(), icon: UserRound, href: '/account' }]
      : [
          ...(person.disabled ? [] : [{ label: m.people_password_link(), hint: m.people_password_link_hint(), icon: Link, onSelect: () => onAction('link') }]),
          { label: m.people_new_password(), icon: KeyRound, onSelect: () => onAction('password') },
          ...(person.second_factor ? [{ label: m.people_factor_reset(), hint: m.people_factor_reset_hint(), icon: Smartphone, onSelect: () => onAction('factor') }] : []),
          { label: m.people_export(), icon: Download, href: exportPath(person.id), download: true },
          person.disabled
            ? { label: m.people_enable(), icon: CircleCheck, onSelect: toggle }
            : { label: m.people_disable(), hint: m.people_disable_hint(), icon: Ban, onSelect: toggle },
          'line' as const,
          { label: m.people_remove(), hint: m.people_remove_hint(), icon: Trash2, onSelect: () => onAction('remove'), danger: true },
        ]),
  ]);

  function choose(role: Role): void {
    if (linksWarning(person, role)) onAction('lower', role);
    else if (role !== person.role) onChange({ role }, { role: person.role }, m.people_role_saved({ name, role: roleName(role) }));
  }

  function toggle(): void {
    const { disabled } = person;
    if (linksWarning(person, 'disabled')) onAction('disable');
    else onChange({ disabled: !disabled }, { disabled }, disabled ? m.people_enabled({ name }) : m.people_disabled({ name }));
  }
</script>

<tr data-person={person.name} class={{ disabled: person.disabled }}>
  <td class="pick">
    <label>
      <input class="check" type="checkbox" aria-label={m.studio_select_one({ name })} checked={isSelected} onclick={(event) => onToggle(event.shiftKey)} />
    </label>
  </td>
  <td>
    <div class="who">
      <Avatar {name} />
      <div>
        <strong>{isMe ? m.people_you({ name }) : name}</strong>
        <span class="muted">
          {#if person.name !== name}{person.name}<span class="phone">{' · '}</span>{/if}<span class="phone">{[roleName(person.role), ...person.groups].join(' · ')}</span>
        </span>
      </div>
      {#if person.second_factor}
        <span class="factor" role="img" aria-label={m.people_factor_has()} title={m.people_factor_has()}><Icon icon={Smartphone} small /></span>
      {/if}
      {#if person.disabled}<span class="badge">{m.people_is_disabled()}</span>{/if}
    </div>
  </td>
  <td class="role">
    <Menu class="cell-button" label={m.people_role_of({ name, role: roleName(person.role) })} entries={roles}>
      <span>{roleName(person.role)}</span><span class="hint"><Icon icon={ChevronDown} small /></span>
    </Menu>
  </td>
  <td class="groups">
    <div class="chips">{#each person.groups as group (group)}<span class="badge">{group}</span>{/each}</div>
  </td>
  <td class="space muted">
    {#if person.role !== 'viewer' || person.used_bytes > 0}{formatQuota(person.used_bytes, person.quota_bytes)}{/if}
  </td>
  <td><Menu label={m.shell_more_about({ title: name })} entries={actions}><Icon icon={EllipsisVertical} /></Menu></td>
</tr>

<style>
  .who {
    display: flex;
    align-items: center;
    gap: var(--space-3);
  }

  .who > div {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .who :global(.avatar) {
    width: 2.25rem;
    height: 2.25rem;
  }

  .factor {
    display: flex;
    color: var(--accent);
  }

  strong {
    display: block;
    font-weight: 600;
  }

  .disabled :is(strong, .role) {
    color: var(--text-muted);
  }

  .muted {
    font-size: var(--text-s);
  }

  .chips {
    gap: 0.25rem;
    padding-block: 0.5rem;
  }

  .chips .badge {
    display: inline-block;
    max-width: 14rem;
    overflow: hidden;
    line-height: 1.5rem;
    text-overflow: ellipsis;
  }

  @media (min-width: 40rem) {
    .phone {
      display: none;
    }
  }
</style>
