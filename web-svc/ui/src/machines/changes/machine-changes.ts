/** Requests that change the machines. Each one loads the verdicts again, so that the page shows its effect at once. */

import { api, bodyOf } from '../../api/operations';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import type { components } from '../../api/schema';
import { m } from '../../paraglide/messages';
import { health, type Health, type StorageNode } from '../health.svelte';

export type Plan = components['schemas']['RebalancePlan'];

const DEFAULT_PORT = 8090;

/** The request would do something else than the page has shown. */
class Overtaken extends Error {}

/** The URL of a node from its address as people type it, with or without the scheme and the port. */
export function nodeUrl(typed: string): string {
  const address = typed.trim().replace(/\/+$/, '');
  if (address.includes('://')) return address;
  return `http://${address}${/:\d+$/.test(address) ? '' : `:${DEFAULT_PORT}`}`;
}

export async function planAddition(url: string): Promise<Plan> {
  return (await bodyOf(api.POST('/api/v1/admin/nodes', { params: { query: { dry_run: true } }, body: { url } }))) as Plan;
}

export async function addNode(url: string, plan: Plan): Promise<void> {
  await api.POST('/api/v1/admin/nodes', { body: { url } });
  await apply(plan);
}

/** With `force`, nothing is read from the node. */
export async function planRemoval({ id }: StorageNode, force: boolean): Promise<Plan> {
  const params = { path: { node_id: id }, query: { force, dry_run: true } };
  return (await bodyOf(api.DELETE('/api/v1/admin/nodes/{node_id}', { params }))) as Plan;
}

export async function removeNode({ id }: StorageNode, force: boolean, plan: Plan): Promise<void> {
  const { response } = await api.DELETE('/api/v1/admin/nodes/{node_id}', { params: { path: { node_id: id }, query: { force } } });
  // An empty node leaves at once.
  await (response.status === 204 ? health.load() : apply(plan));
}

export async function nameMachine({ id }: StorageNode, name: string): Promise<void> {
  await api.PUT('/api/v1/admin/nodes/{node_id}/name', { params: { path: { node_id: id } }, body: { name } });
  await health.load();
}

export async function controlMove(action: 'pause' | 'resume'): Promise<void> {
  await api.POST(`/api/v1/admin/rebalance/${action}`);
  await health.load();
}

/** Undoes the move that the page shows. Without a move, the same request discards the staged changes. */
export async function abort(shown: Health['rebalance']): Promise<void> {
  const subject = ({ phase, epoch, aborting, reason, staged }: Health['rebalance']) =>
    JSON.stringify([phase === 'stable', epoch, aborting, reason, staged]);
  try {
    if (subject(await bodyOf(api.GET('/api/v1/admin/rebalance'))) !== subject(shown)) throw new Overtaken();
    await api.POST('/api/v1/admin/rebalance/abort');
  } finally {
    await health.load();
  }
}

export function explainChange(error: unknown): Explanation {
  if (!(error instanceof Overtaken)) return explain(error);
  return { what: m.machines_overtaken(), why: null, todo: m.machines_overtaken_hint(), reference: null };
}

/** Explains a refused change. The server's reason is shown in every language, because only it names the cause. */
export function explainRefusal(error: unknown, what: string, todo: string): Explanation {
  const isRefusal = error instanceof RequestFailed && [400, 409, 422].includes(error.problem.status);
  return isRefusal ? { what, why: error.problem.detail ?? null, todo, reference: null } : explainChange(error);
}

/** The server checks that the layout is still that of the plan, but it applies whatever anybody has staged since. */
async function apply({ epoch, changes }: Plan): Promise<void> {
  try {
    const staged = await bodyOf(api.POST('/api/v1/admin/rebalance/plan'));
    if (staged.changes.join() !== changes.join()) throw new Overtaken();
    await api.POST('/api/v1/admin/rebalance/apply', { body: { epoch } });
  } finally {
    // After a failure, the page shows that the change is still staged.
    await health.load();
  }
}
