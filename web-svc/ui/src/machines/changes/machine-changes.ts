/** Requests that change the machines. Each one loads the verdicts again, so that the page shows its effect at once. */

import { api, bodyOf } from '../../api/operations';
import { explain, RequestFailed, type Explanation } from '../../api/problem';
import type { components } from '../../api/schema';
import { health, type StorageNode } from '../health.svelte';

export type Plan = components['schemas']['RebalancePlan'];

const DEFAULT_PORT = 8090;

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

/** Without a move, `abort` discards the staged changes. */
export async function controlMove(action: 'pause' | 'resume' | 'abort'): Promise<void> {
  await api.POST(`/api/v1/admin/rebalance/${action}`);
  await health.load();
}

/** Explains a refused change. The server's reason is shown in every language, because only it names the cause. */
export function explainRefusal(error: unknown, what: string, todo: string): Explanation {
  const isRefusal = error instanceof RequestFailed && [400, 409, 422].includes(error.problem.status);
  return isRefusal ? { what, why: error.problem.detail ?? null, todo, reference: null } : explain(error);
}

/** The server refuses this if the layout has changed since it made the plan. */
async function apply({ epoch }: Plan): Promise<void> {
  await api.POST('/api/v1/admin/rebalance/apply', { body: { epoch } });
  await health.load();
}
