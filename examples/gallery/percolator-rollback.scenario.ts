/**
 * Percolator's transactions over three accounts, each on its own store.
 *
 * Bug: a rollback that finds no lock leaves no record. A late prewrite of the primary key then
 * succeeds, and the transaction commits although its other key was rolled back.
 * Fix: every rollback leaves a record.
 * Source: TiKV's issue 1649 (2017).
 */
import { defineScenario, type Env } from 'faultlab';
import { callUntilReply, params } from './parts.ts';

const ACCOUNTS = ['a', 'b', 'c'];
const OPENING_BALANCE = 100;
const TICKS_PER_MS = 100;
/** A reader may roll back a transaction whose lock is this old. */
const LOCK_TICKS = 100 * TICKS_PER_MS;

type Lock = { start: number; primary: string; value: number };
type Version = { start: number; commit: number; value: number };
type Row = { lock?: Lock | undefined; versions: Version[]; rolledBack: number[] };

function oracle(env: Env): void {
  let last = env.disk.load('last', 0);
  env.serve({
    timestamp() {
      last = Math.max(last + 1, Math.floor(env.now()) * TICKS_PER_MS);
      env.disk.save('last', String(last));
      return last;
    },
  });
}

function store(env: Env, fixed: boolean): void {
  const opening = { start: 0, commit: 0, value: OPENING_BALANCE };
  const row = env.disk.load<Row>('row', { versions: [opening], rolledBack: [] });
  const update = (change: Partial<Row>): true => {
    env.disk.save('row', JSON.stringify(Object.assign(row, change)));
    return true;
  };
  const versionOf = (start: number) => row.versions.find((version) => version.start === start);
  env.serve({
    get(start: number) {
      if (row.lock && row.lock.start < start) return { lock: row.lock };
      return { value: row.versions.findLast(({ commit }) => commit < start)!.value };
    },
    prewrite(lock: Lock) {
      if (row.lock) return row.lock.start === lock.start;
      const isOutdated = row.versions.at(-1)!.commit > lock.start;
      return !isOutdated && !row.rolledBack.includes(lock.start) && update({ lock });
    },
    commit({ start, commit }: Omit<Version, 'value'>) {
      if (row.lock?.start !== start) return versionOf(start) !== undefined;
      const versions = [...row.versions, { start, commit, value: row.lock.value }];
      return update({ versions, lock: undefined });
    },
    /** Returns the commit timestamp if it is too late to roll back, and otherwise 0. */
    rollback(start: number) {
      const version = versionOf(start);
      if (version) return version.commit;
      const rolledBack = [...row.rolledBack, start];
      if (row.lock?.start === start) update({ rolledBack, lock: undefined });
      else if (fixed) update({ rolledBack });
      return 0;
    },
  });
}

function timestamp(env: Env): Promise<number> {
  return callUntilReply(env, 'oracle', 'timestamp', null);
}

/** Reads an account at a snapshot. The primary key decides what becomes of an expired lock. */
async function read(env: Env, account: string, start: number): Promise<number> {
  for (; ; await env.sleep(20)) {
    const { lock, value } = await callUntilReply<{ lock?: Lock; value: number }>(
      env,
      account,
      'get',
      start,
    );
    if (!lock) return value;
    if ((await timestamp(env)) - lock.start < LOCK_TICKS) continue;
    const commit = await callUntilReply<number>(env, lock.primary, 'rollback', lock.start);
    if (commit) await callUntilReply(env, account, 'commit', { start: lock.start, commit });
    else await callUntilReply(env, account, 'rollback', lock.start);
  }
}

/** Moves an amount between two accounts, of which `from` is the primary key. */
async function transfer(env: Env, from: string, to: string, amount: number): Promise<void> {
  const start = await timestamp(env);
  const balances = [(await read(env, from, start)) - amount, (await read(env, to, start)) + amount];
  const prewrites = [from, to].map((key, i) =>
    callUntilReply<boolean>(env, key, 'prewrite', { start, primary: from, value: balances[i] }),
  );
  if ((await Promise.all(prewrites)).every(Boolean)) {
    const times = { start, commit: await timestamp(env) };
    if (await callUntilReply(env, from, 'commit', times)) {
      await env.call(to, 'commit', times);
      return;
    }
  }
  await Promise.all([from, to].map((key) => env.call(key, 'rollback', start)));
}

export default defineScenario({
  name: 'percolator-rollback',
  description: 'transfers keep the total balance',
  params,
  world: { profile: 'lan' },
  setup(t) {
    t.addNode('oracle', oracle);
    t.addNodes(ACCOUNTS, (env) => store(env, t.params.fixed));
    for (const id of ['c0', 'c1', 'c2']) {
      t.addClient(id, async (env) => {
        for (let n = 0; n < 4; n++) {
          await env.sleep(env.random.between(1, 50));
          const [from, to] = env.random.shuffle(ACCOUNTS);
          await transfer(env, from!, to!, env.random.between(1, 9));
        }
        const start = await timestamp(env);
        let total = 0;
        for (const account of ACCOUNTS) total += await read(env, account, start);
        const isConstant = total === ACCOUNTS.length * OPENING_BALANCE;
        t.expect('the total is constant', isConstant, () => `the total is ${total}`);
      });
    }
  },
});
