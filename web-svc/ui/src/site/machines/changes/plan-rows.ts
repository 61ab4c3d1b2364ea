/** Sums up a plan for each machine. */

import type { Machine } from '../health.svelte';
import type { Plan } from './machine-changes';

export interface PlanRow {
  name: string;
  /** The partitions now. */
  before: number;
  /** The partitions afterwards. */
  after: number;
  nodeCount: number;
  /** The used share of the fullest disk afterwards. Null if it is unknown, or if the machine keeps no videos. */
  fullShare: number | null;
  fits: boolean;
}

/** Nodes that are on none of the machines get a row with `newName`. */
export function planRows(plan: Plan, machines: Machine[], newName: string): PlanRow[] {
  const machineOf = ({ id }: { id: string }): Machine | undefined => machines.find(({ nodes }) => nodes.some((node) => node.id === id));
  const nodesOn = (machine?: Machine): Plan['nodes'] => plan.nodes.filter((node) => machineOf(node) === machine);
  const rows = machines.map((machine) => row(machine.name, nodesOn(machine)));
  const added = nodesOn(undefined);
  return added.length > 0 ? [...rows, row(newName, added)] : rows;
}

function row(name: string, nodes: Plan['nodes']): PlanRow {
  const storing = nodes.filter((node) => node.partitions_after > 0);
  const shares = storing.flatMap(({ disk }) => (disk?.capacity_bytes ? [disk.after_bytes / disk.capacity_bytes] : []));
  return {
    name,
    before: nodes.reduce((sum, node) => sum + node.partitions_before, 0),
    after: nodes.reduce((sum, node) => sum + node.partitions_after, 0),
    nodeCount: storing.length,
    fullShare: shares.length > 0 ? Math.max(...shares) : null,
    fits: nodes.every(({ disk }) => !disk?.missing_bytes),
  };
}
