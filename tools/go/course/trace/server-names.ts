import { nodeName, type RawRecord } from './raw-trace.ts';

/**
 * Renames the servers to which the tester gives random names, such as the controllers of 2024.
 * Checks and reports recognize a Raft group by its names, so the peers of one Raft become
 * `ctlr.s0`, `ctlr.s1` and so on.
 */
export function withGroupNames(records: readonly RawRecord[]): readonly RawRecord[] {
  const ends = records.filter((record) => record.kind === 'end');
  const targets = new Map(ends.map(({ name, value }) => [name, String(value)]));
  const peers = records.filter((record) => record.kind === 'peer');
  const names = new Map<string | number, string>();
  let groups = 0;
  for (const own of Map.groupBy(peers, ({ owner }) => owner).values()) {
    const servers = own.flatMap(({ end }) => targets.get(end) ?? []);
    if (servers.every((one) => names.has(one) || nodeName(one) !== one)) continue;
    const prefix = /^[a-z]+(?=-)/.exec(servers[0]!)?.[0] ?? 'group';
    const group = ++groups === 1 ? prefix : `${prefix}${groups}`;
    servers.forEach((server, i) => names.set(server, `${group}.s${i}`));
  }
  const renamed = (server: string | number): string | number => names.get(server) ?? server;
  return records.map((record) => {
    if (record.kind === 'start') return { ...record, server: renamed(record.server) };
    if (record.kind === 'crash') return { ...record, name: renamed(record.name) };
    return record.kind === 'end' ? { ...record, value: renamed(record.value) } : record;
  });
}
