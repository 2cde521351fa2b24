/**
 * Raft with reads that bypass the log (ReadIndex).
 *
 * Bug: a new leader serves reads before it has committed an entry of its own term. Its commit index
 * can then be behind a write that the previous leader has acknowledged.
 * Fix: a leader rejects reads until an entry of its term is committed.
 * Source: etcd's issue 7331 (2017).
 */
import { defineScenario, type Env } from 'faultlab';
import { params, SERVERS } from './parts.ts';
import { Raft } from './raft-figure8.scenario.ts';

class ReadingRaft extends Raft {
  waitsForOwnEntry: boolean;

  constructor(env: Env, fixed: boolean) {
    super(env, true);
    this.waitsForOwnEntry = fixed;
    env.serve({ read: () => this.read(), confirm: (term: number) => this.acceptTerm(term) });
  }

  override lead(): void {
    const { term, log } = this.state;
    if (this.role !== 'leader') this.save({ log: [...log, { term, value: 'no-op' }] });
    super.lead();
  }

  /** Returns the committed values, once a peer has confirmed that this server still leads. */
  async read(): Promise<string[] | false> {
    const { term } = this.state;
    if (this.role !== 'leader') return false;
    if (this.waitsForOwnEntry && this.termAt(this.commit) !== term) return false;
    const isLeader = await new Promise<boolean>((resolve) => {
      const calls = this.peers.map(async (id) => {
        if (await this.env.call(id, 'confirm', term)) resolve(true);
      });
      void Promise.all(calls).then(() => resolve(false));
    });
    return isLeader && this.state.log.slice(0, this.commit).map(({ value }) => value);
  }
}

/** Returns a function that tries the servers in turn, starting with the last one that replied. */
function leaderCaller(env: Env) {
  let guess = 0;
  return async (method: string, args: unknown): Promise<unknown> => {
    for (; ; guess++, await env.sleep(20)) {
      const server = SERVERS[guess % SERVERS.length]!;
      const reply = await env.call(server, method, args, { timeoutMs: 100 });
      if (reply) return reply;
    }
  };
}

export default defineScenario({
  name: 'raft-read-index',
  description: 'a read sees all writes that were acknowledged before it started',
  params,
  world: { profile: 'lan' },
  setup(t) {
    const acknowledged: string[] = [];
    t.addNodes(SERVERS, (env) => new ReadingRaft(env, t.params.fixed).start());
    for (const id of ['c0', 'c1', 'c2']) {
      t.addClient(id, async (env) => {
        const call = leaderCaller(env);
        for (let n = 0; n < 6; n++) {
          await env.sleep(env.random.between(1, 60));
          if (env.random.chance(1, 2)) {
            await call('write', `${id}-${n}`);
            acknowledged.push(`${id}-${n}`);
            continue;
          }
          const earlier = [...acknowledged];
          const values = (await call('read', null)) as string[];
          const missed = earlier.find((value) => !values.includes(value));
          t.expect('reads are not stale', missed === undefined, () => ({
            message: `${id} missed ${missed}`,
            subject: { value: missed!, node: id },
          }));
        }
      });
    }
  },
});
