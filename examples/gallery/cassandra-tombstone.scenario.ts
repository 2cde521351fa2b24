/**
 * Deletion in a leaderless store. A delete leaves a tombstone, which periodic repair spreads.
 *
 * Bug: a replica purges a tombstone after a grace period. If another replica has missed the delete
 * for that long, repair copies the deleted row back from there.
 * Fix: a replica purges only tombstones that have been repaired on all replicas.
 * Source: Cassandra's documentation, "Tombstones" (`only_purge_repaired_tombstones`).
 */
import { defineScenario, fleet, type Env } from 'faultlab';
import { callQuorum, params, SERVERS } from './parts.ts';

/** `tombstones` maps each deleted key to the time of its deletion. */
type Table = { rows: string[]; tombstones: Record<string, number> };

const KEYS = fleet('k', 8);
const GRACE_MS = 500;

async function replica(env: Env, fixed: boolean): Promise<void> {
  const peers = SERVERS.filter((id) => id !== env.id);
  const table = env.disk.load<Table>('table', { rows: [...KEYS], tombstones: {} });
  const save = () => env.disk.save('table', JSON.stringify(table));
  function merge({ rows, tombstones }: Table): boolean {
    Object.assign(table.tombstones, tombstones);
    table.rows = [...new Set([...table.rows, ...rows])].filter((key) => !(key in table.tombstones));
    save();
    env.show({ rows: table.rows });
    return true;
  }
  env.serve({ delete: merge, repair: () => table });

  for (; ; await env.sleep(100)) {
    const calls = peers.map((id) => env.call(id, 'repair', null, { timeoutMs: 50 }));
    const copies = (await Promise.all(calls)) as (Table | undefined)[];
    for (const copy of copies) if (copy) merge(copy);
    for (const [key, deletedMs] of Object.entries(table.tombstones)) {
      if (env.now() - deletedMs < GRACE_MS) continue;
      if (fixed && copies.some((copy) => !copy || copy.rows.includes(key))) continue;
      delete table.tombstones[key];
      save();
    }
  }
}

async function deleteAll(env: Env): Promise<void> {
  for (const key of KEYS) {
    await env.sleep(env.random.between(0, 400));
    const deletion = { rows: [], tombstones: { [key]: env.now() } };
    while (!(await callQuorum(env, 'delete', deletion))) await env.sleep(20);
  }
}

export default defineScenario({
  name: 'cassandra-tombstone',
  description: 'deleted rows stay deleted',
  params,
  world: { profile: 'lan' },
  setup(t) {
    t.addNodes(SERVERS, (env) => replica(env, t.params.fixed));
    t.addClient('c0', deleteAll);
  },
  async run(t) {
    await t.clientsDone();
    t.heal();
    await t.eventually('deleted rows are gone', 2000, (state) => {
      const rows = new Set(SERVERS.flatMap((id) => state.get(id)?.get('rows') ?? KEYS));
      return rows.size === 0 || `the table still has ${[...rows].join(', ')}`;
    });
  },
});
