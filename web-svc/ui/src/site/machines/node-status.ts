/** The short remarks under the name of a machine, and beside each of its disks. */

import { m } from '../../paraglide/messages';
import { addressOf, type Machine, type StorageNode } from './health.svelte';
import { answers, formatMoment } from './verdict-texts';

export function machineStatus({ name, nodes }: Machine, isMoving: boolean): string {
  const [node] = nodes;
  if (!node || nodes.length > 1) return m.machines_nodes({ count: nodes.length });
  const address = addressOf(node.url);
  return nodeStatus(node, nodes, isMoving) || (address.startsWith(`${name}:`) ? '' : address);
}

/** `neighbours` are the nodes of the same machine. */
export function nodeStatus(node: StorageNode, neighbours: StorageNode[], isMoving: boolean): string {
  if (node.wrong_secret) return m.machines_node_wrong_secret();
  if (node.outdated) return m.machines_node_outdated();
  if (node.found_instead) return m.machines_node_other_disk();
  if (node.health === 'down') {
    if (answers(node)) return m.machines_node_marked();
    return node.health_since ? m.machines_silent_since({ time: formatMoment(node.health_since) }) : m.machines_silent();
  }
  if (isMoving && node.state === 'draining') return m.machines_leaving();
  if (isMoving && node.partitions === 0) return m.machines_joining();
  const sharing = neighbours.find(({ id }) => id === node.same_disk_as);
  if (sharing) return m.machines_node_same_disk({ address: addressOf(sharing.url) });
  return node.zone === 'default' ? '' : node.zone;
}
