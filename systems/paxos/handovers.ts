/**
 * Scenarios in which proposers fail one after the other in the middle of a round. They leave the
 * acceptors with different proposals, which is the state that Paxos's rules exist for. They use
 * only `start` and `status`, so they need no reported events.
 */
import {
  type Cluster,
  type Hint,
  nthMessage,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { PaxosObserver } from './invariants.ts';

const ONE_VALUE = 'all peers decide the same value, which one of them proposed';

/** One proposer's attempt to get its value chosen. */
export interface Attempt {
  readonly proposer: string;
  /** The servers that the proposer cannot reach. */
  readonly unreachable: readonly string[];
  /** The proposer sends this many messages, and then crashes. */
  readonly messages: number;
  /** The servers that miss whatever the proposer sends after its first request to each server. */
  readonly missesAccept: readonly string[];
}

type PaxosTester = Tester<{ readonly waitMs: number; readonly convergeMs: number }, unknown>;

/** The time for which a proposer may run, in ms. A round takes about 2 ms. */
const ATTEMPT_MS = 5;
/** Copies of the replies to a proposer arrive after this many ms, early in the next attempt. */
const ECHO_MS = 3 * ATTEMPT_MS;

/**
 * Draws three to five attempts, each of which reaches a bare majority or more. A proposer often
 * tries twice in a row, and then also receives the replies to its previous incarnation.
 */
export function drawAttempts(t: PaxosTester, servers: readonly string[]): Attempt[] {
  const random = t.world.streams.stream('attempts');
  let proposer = random.pick(servers);
  return Array.from({ length: random.between(3, 5) }, () => {
    if (random.chance(3, 4)) proposer = random.pick(servers);
    const others = random.shuffle(servers.filter((server) => server !== proposer));
    const away = random.between(0, Math.floor((servers.length - 1) / 2));
    return {
      proposer,
      unreachable: others.slice(0, away),
      missesAccept: others.filter(() => random.chance(1, 2)),
      messages: random.between(others.length, 3 * others.length + 1),
    };
  });
}

/**
 * Runs the attempts in instance `seq`, and then lets every server propose. Fails if two peers ever
 * decide different values.
 * @returns the decided value
 */
export async function runAttempts(
  t: PaxosTester,
  { observer: { servers, peers } }: Cluster<PaxosObserver>,
  seq: number,
  attempts: readonly Attempt[],
): Promise<unknown> {
  const proposed: unknown[] = [];
  const decided = new Map<unknown, string>();
  const start = (server: string, value: string): Promise<unknown> => {
    proposed.push(value);
    return t.enter(server, () => peers.get(server)!.start(seq, value));
  };
  const isDecidedAt = async (server: string): Promise<boolean> => {
    const status = await t.enter(server, () => peers.get(server)!.status(seq));
    if (status?.is !== 'decided') return false;
    decided.set(status.value, server);
    t.expect(ONE_VALUE, decided.size === 1 && proposed.includes(status.value), () => ({
      kind: 'a wrong value is decided',
      message: `in instance ${seq}, ${[...decided]
        .map(([value, at]) => `${at} decided ${JSON.stringify(value)}`)
        .join(', and ')}`,
    }));
    return true;
  };
  for (const [i, attempt] of attempts.entries()) {
    const { proposer } = attempt;
    const end = obstruct(t, `${seq}.${i}`, attempt, servers.length - 1);
    const nextMs = t.now() + ECHO_MS + 0.5;
    const lastMessage = nthMessage(t, { from: proposer }, attempt.messages);
    await start(proposer, `value ${i + 1} of ${proposer}`);
    await t.inTime(ATTEMPT_MS, lastMessage);
    for (const server of servers) await isDecidedAt(server);
    t.crash(proposer);
    await t.sleep(ATTEMPT_MS);
    end();
    t.restart(proposer);
    await t.sleep(Math.max(1, nextMs - t.now()));
  }
  for (const server of servers) {
    await start(server, `last value of ${server}`);
    const untilMs = t.now() + t.params.convergeMs;
    while (!(await isDecidedAt(server))) {
      t.expectInTime('every server learns what was chosen', t.now() < untilMs, () => {
        return `${server} has not decided instance ${seq}, although nothing fails any more`;
      });
      await t.sleep(t.params.waitMs);
    }
  }
  return [...decided.keys()][0];
}

/** Starts the network faults of an attempt. Returns a function that ends them. */
function obstruct(t: PaxosTester, name: string, attempt: Attempt, others: number): () => void {
  const { proposer: from, unreachable, missesAccept } = attempt;
  const [early, late, echo] = [`unreachable ${name}`, `missed ${name}`, `echo ${name}`];
  let isOver = false;
  t.inject({ id: early, kind: 'cut', from, to: unreachable });
  const laterMs = [ECHO_MS, ECHO_MS] as const;
  t.inject({ id: echo, kind: 'duplicate', to: from, ppm: 1_000_000, laterMs });
  // Start the second cut when the replies are sent, since the first requests have arrived by then.
  void nthMessage(t, { to: from }, Math.max(1, others - unreachable.length)).then(() => {
    if (!isOver) t.inject({ id: late, kind: 'cut', from, to: missesAccept });
  });
  return () => {
    isOver = true;
    for (const id of [early, late, echo]) t.heal(id);
  };
}

export const handoverHint: Hint = {
  checks: [ONE_VALUE],
  guarantee: 'once a value is chosen, every higher-numbered proposal has that value',
  source: 'Paxos Made Simple §2.2, §2.5',
  tests: [],
  questions: [
    'Does the proposer adopt the value of the highest-numbered proposal in the promises?',
    'Does an acceptor still have its promise and its accepted proposal after a restart?',
    'Can a restarted proposer use a number again, and count the replies to its earlier proposal?',
    'Does the proposer wait for a majority in both phases?',
  ],
};
