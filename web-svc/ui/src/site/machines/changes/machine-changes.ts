/** Requests that change the machines. Each one loads the verdicts again, so that the page shows its effect at once. */

import { api, bodyOf } from '../../../api/operations';
import { explain, RequestFailed, type Explanation } from '../../../api/problem';
import type { components } from '../../../api/schema';
import { m } from '../../../paraglide/messages';
import { addressOf, health, type Health, type Machine, type StorageNode } from '../health.svelte';

export type Plan = components['schemas']['RebalancePlan'];

/** A node or a whole machine that can be removed. */
export interface Removal {
  name: string;
  nodeId: string;
  /** True for all nodes on the machine of this node. */
  isMachine: boolean;
  /** True if none of these nodes answers. */
  isDead: boolean;
  /** True if some do not answer. The server reads nothing from those, and empties the others. */
  force: boolean;
}

const DEFAULT_PORT = 8090;
const NODE_ROUTE = '/api/v1/admin/nodes/{node_id}';
const MACHINE_ROUTE = '/api/v1/admin/nodes/{node_id}/machine';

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

/** The removal of the machine, followed by that of each node if it has several. */
export function removalsOf({ name, nodes }: Machine): Removal[] {
  const [first] = nodes;
  if (!first) return [];
  const isDown = (node: StorageNode): boolean => node.health === 'down';
  const each = nodes.map((node) => ({
    name: addressOf(node.url),
    nodeId: node.id,
    isMachine: false,
    isDead: isDown(node),
    force: isDown(node),
  }));
  // During an upgrade, an older web service may answer, which removes only single nodes.
  const isMachine = Boolean(first.machine);
  const whole = { name, nodeId: first.id, isMachine, isDead: nodes.every(isDown), force: nodes.some(isDown) };
  if (nodes.length === 1) return [whole];
  return isMachine ? [whole, ...each] : each;
}

export async function planRemoval({ nodeId, isMachine, force }: Removal): Promise<Plan> {
  const params = { path: { node_id: nodeId }, query: { force, dry_run: true } };
  return (await bodyOf(api.DELETE(isMachine ? MACHINE_ROUTE : NODE_ROUTE, { params }))) as Plan;
}

export async function startRemoval({ nodeId, isMachine, force }: Removal, plan: Plan): Promise<void> {
  const params = { path: { node_id: nodeId }, query: { force } };
  const { response } = await api.DELETE(isMachine ? MACHINE_ROUTE : NODE_ROUTE, { params });
  // An empty node leaves at once, and so does a machine whose addition was only staged.
  await (response.status === 204 || plan.changes.length === 0 ? health.load() : apply(plan));
}

export async function planSpread(): Promise<Plan> {
  return (await bodyOf(
    api.POST('/api/v1/admin/rebalance/apply', { params: { query: { dry_run: true } }, body: { spread: true } }),
  )) as Plan;
}

export async function spreadCopies(plan: Plan): Promise<void> {
  await apply(plan, { spread: true });
}

export async function nameMachine({ id }: StorageNode, name: string): Promise<void> {
  await api.PUT('/api/v1/admin/nodes/{node_id}/name', { params: { path: { node_id: id } }, body: { name } });
  await health.load();
}

export async function openSite(): Promise<void> {
  await api.POST('/api/v1/admin/opening');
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
async function apply({ epoch, changes }: Plan, options: { spread?: true } = {}): Promise<void> {
  try {
    const staged = options.spread ? await planSpread() : await bodyOf(api.POST('/api/v1/admin/rebalance/plan'));
    if (staged.changes.join() !== changes.join()) throw new Overtaken();
    await api.POST('/api/v1/admin/rebalance/apply', { body: { epoch, ...options } });
  } finally {
    // After a failure, the page shows that the change is still staged.
    await health.load();
  }
}
