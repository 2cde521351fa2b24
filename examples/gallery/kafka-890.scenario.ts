/**
 * Kafka's transactions, with one broker that is both the coordinator and the partition's leader.
 *
 * Bug: a request to commit or abort names the producer's epoch, which many transactions share. If
 * the request arrives late, it ends a later transaction.
 * Fix: every commit or abort increments the epoch.
 * Source: Kafka's KIP-890, as described under "Transaction Protocol" in its documentation.
 */
import { defineScenario, type Env, type Tester } from 'faultlab';
import { callUntilReply, params } from './parts.ts';

type Session = { epoch: number; sequence: number; open: string[]; committed: string[] };

function broker(env: Env, fixed: boolean): void {
  const load = (id: string) =>
    env.disk.load<Session>(id, { epoch: 0, sequence: 0, open: [], committed: [] });
  env.serve({
    produce({ sequence, record }: { sequence: number; record: string }, from) {
      const session = load(from);
      if (sequence <= session.sequence) return true;
      session.sequence = sequence;
      session.open.push(record);
      env.disk.save(from, JSON.stringify(session));
      return true;
    },
    /** Returns the epoch of the next transaction. */
    endTxn({ epoch, commit }: { epoch: number; commit: boolean }, from) {
      const session = load(from);
      if (epoch < session.epoch) return session.epoch;
      if (commit) session.committed.push(...session.open);
      session.open = [];
      if (fixed) session.epoch++;
      env.disk.save(from, JSON.stringify(session));
      return session.epoch;
    },
    fetch: (id: string) => load(id).committed,
  });
}

/** Runs five transactions, and then checks that exactly the committed records are visible. */
async function producer(env: Env, t: Tester<unknown, unknown>): Promise<void> {
  const isCommitted = new Map<string, boolean>();
  let epoch = 0;
  let sequence = 0;
  for (let n = 0; n < 5; n++) {
    const commit = env.random.chance(3, 4);
    for (const record of [`${env.id}-${n}a`, `${env.id}-${n}b`]) {
      await env.sleep(env.random.between(0, 20));
      await callUntilReply(env, 'broker', 'produce', { sequence: ++sequence, record });
      isCommitted.set(record, commit);
    }
    epoch = await callUntilReply<number>(env, 'broker', 'endTxn', { epoch, commit });
  }
  const visible = await callUntilReply<string[]>(env, 'broker', 'fetch', env.id);
  for (const [record, commit] of isCommitted) {
    const problem = commit ? 'committed, but is lost' : 'aborted, but is visible';
    t.expect('atomicity', visible.includes(record) === commit, () => ({
      message: `${record} was ${problem}`,
      subject: { value: record },
    }));
  }
}

export default defineScenario({
  name: 'kafka-890',
  description: 'consumers see exactly the records of committed transactions',
  params,
  world: { profile: 'lan' },
  setup(t) {
    t.addNode('broker', (env) => broker(env, t.params.fixed));
    for (const id of ['c0', 'c1']) t.addClient(id, (env) => producer(env, t));
  },
});
