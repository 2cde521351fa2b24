import { byName } from '../../../framework/common/lists.ts';
import type { RunData } from './run-data.ts';

/** The kind of a node, which determines where its row goes in the timeline. */
export type Part = 'server' | 'other' | 'client' | 'tester';

export interface NodeLane {
  readonly id: string;
  readonly part: Part;
}

const ORDER: readonly Part[] = ['server', 'other', 'client', 'tester'];

/** The name of the node on which a scenario's own code runs. */
const TESTER = 'tester';

/** Returns the nodes of a run: first its servers, then other nodes, then clients. */
export function nodeLanes(data: RunData): NodeLane[] {
  const seen = new Set<number>();
  const showing = new Set<string>(data.revealed.map(({ node }) => node));
  for (let i = 0; i < data.length; i++) {
    const node = data.node[i] as number;
    if (node === 0) continue;
    seen.add(node);
    if (data.kindAt(i) === 'state') showing.add(data.string(node));
  }
  const clients = new Set(data.history.map(({ client }) => client));
  const partOf = (id: string): Part => {
    if (id === TESTER) return 'tester';
    if (showing.has(id) || data.about.servers?.includes(id) === true) return 'server';
    return clients.has(id) ? 'client' : 'other';
  };
  return [...seen]
    .map((node) => data.string(node))
    .map((id): NodeLane => ({ id, part: partOf(id) }))
    .toSorted((a, b) => ORDER.indexOf(a.part) - ORDER.indexOf(b.part) || byName(a.id, b.id));
}
