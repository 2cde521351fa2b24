/** Derives partitions from the single endpoints that the tester enables and disables. */
import { groupOf, nodeName, type RawRecord } from './raw-trace.ts';
import type { Actor, TraceBuilder } from './trace-builder.ts';

/** The fault that each setting of labrpc stands for, and the value with which it is in effect. */
const MODES: Readonly<Record<string, { readonly isOnIf: boolean; readonly text: string }>> = {
  Reliable: { isOnIf: false, text: 'drop 10% of all messages, and delay requests up to 27 ms' },
  LongReordering: { isOnIf: true, text: 'delay two thirds of all replies by 0.2 to 2.2 s' },
};

export class NetworkFaults {
  private readonly builder: TraceBuilder;
  private readonly targets = new Map<string, string>();
  private readonly enabled = new Set<string>();
  /** The endpoints with which each incarnation of a Raft calls its peers. */
  private readonly peers = new Map<Actor, string[]>();
  /** The faults that are in effect. The key is a mode of labrpc, or `partition` and a group. */
  private readonly active = new Map<string, { readonly id: string; readonly text: string }>();
  private count = 0;
  private hasChanged = false;

  constructor(builder: TraceBuilder) {
    this.builder = builder;
  }

  convert(record: RawRecord<'end' | 'link' | 'mode' | 'peer'>): void {
    if (record.kind === 'end') this.targets.set(record.name, nodeName(record.value));
    else if (record.kind === 'peer') {
      const actor = this.builder.actorOf(record);
      this.peers.set(actor, [...(this.peers.get(actor) ?? []), record.end]);
    } else if (record.kind === 'mode') {
      const { isOnIf, text } = MODES[record.name]!;
      this.setFault(record.name, 'network', record.value === isOnIf ? text : undefined);
    } else {
      this.enabled[record.value ? 'add' : 'delete'](record.name);
      this.hasChanged = true;
    }
  }

  /** Records the partitions that the changes since the last call have created or healed. */
  settle(): void {
    if (!this.hasChanged) return;
    this.hasChanged = false;
    const servers = [...this.peers.keys()].filter(({ isUp }) => isUp);
    for (const group of new Set([...this.peers.keys()].map(({ node }) => groupOf(node)))) {
      const sides = this.sidesOf(servers.filter(({ node }) => groupOf(node) === group));
      const text =
        sides.length > 1
          ? `partition ${sides.map((side) => side.join(', ')).join(' | ')}`
          : undefined;
      this.setFault(`partition ${group}`, 'partition', text, sides);
    }
  }

  /** Groups servers by the set of servers that they can reach. */
  private sidesOf(servers: readonly Actor[]): string[][] {
    const nodes = servers.map(({ node }) => node).toSorted();
    const sides = servers.map((server) => {
      const ends = this.peers.get(server)!.filter((end) => this.enabled.has(end));
      const reached = [server.node, ...ends.map((end) => this.targets.get(end))];
      const side = nodes.filter((node) => reached.includes(node));
      return [side.join(', '), side] as const;
    });
    const distinct = new Map(sides);
    return [...distinct.keys()].toSorted().map((key) => distinct.get(key)!);
  }

  private setFault(key: string, kind: string, text: string | undefined, groups?: string[][]): void {
    const { builder, active } = this;
    const before = active.get(key);
    if (before?.text === text) return;
    builder.startEvent(builder.tester, { kind: 'action', label: kind, node: undefined });
    if (before !== undefined) builder.note({ kind: 'heal', label: before.id, node: undefined });
    active.delete(key);
    if (text === undefined) return;
    const id = `${kind}${this.count++}`;
    active.set(key, { id, text });
    builder.note({ kind: 'fault', label: id, text, node: undefined, payload: { kind, groups } });
  }
}
