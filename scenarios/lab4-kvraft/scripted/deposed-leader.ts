import { z } from 'zod';
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import { RsmCluster, rsmLayers } from '../rsm-cluster.ts';
import { valueText } from '../../../framework/common/value-text.ts';
import { raftFields } from '../../lab3-raft/settings.ts';
import { brokenFixedTiming } from '../../lab3-raft/timing.ts';

const ROUNDS = 4;
/** Pause that lets all in-flight requests get their replies, in ms. */
const QUIET_MS = 30;
/** How long all messages to the leader are dropped while its own messages still arrive, in ms. */
const DEAF_MS = 20;
/**
 * How long the old leader is connected to a single follower of the new leader, in ms. This is long
 * enough for one or two heartbeats.
 */
const MEETING_MS = 200;
/** Deadline for a deposed leader to reply to its pending requests once the network heals, in ms. */
const ANSWER_MS = 2000;
/**
 * The deadline for a server that may wait for an entry at its request's index, in ms. If a snapshot
 * covers that index, only a timeout can end the wait, and the course does not limit that timeout.
 */
const TIMEOUT_MS = 60_000;

interface GivenUp {
  readonly name: string;
  readonly description: string;
  readonly maxRaftState: number;
  /** Number of requests that the other servers apply before the old leader is reconnected. */
  readonly meanwhile: number;
  /**
   * If true, the old leader first reconnects to a follower only. It then learns that it was deposed
   * before it learns which entries were committed.
   */
  readonly learnsTermFromFollower: boolean;
}

/**
 * Builds a scenario in which a leader is deposed with a pending request that its successor commits.
 */
function givenUp(row: GivenUp): Scenario {
  const { name, description, maxRaftState } = row;
  return defineScenario({
    name,
    description,
    params: z.object({ ...raftFields }),
    brokenAssumptions: brokenFixedTiming,
    layers: rsmLayers,
    setup: (t) => new RsmCluster(t, maxRaftState),
    async run(t, cluster) {
      for (let round = 0; round < ROUNDS; round++)
        if (!t.skips(`round ${round + 1}`)) await goRound(cluster, round, row);
    },
  });
}

export const rsmGivenUp: readonly Scenario[] = [
  givenUp({
    name: 'rsm/deposed-under-way',
    description:
      'if a deposed leader reports a request as not applied, its successor must not apply it',
    maxRaftState: -1,
    meanwhile: 1,
    learnsTermFromFollower: true,
  }),
  givenUp({
    name: 'rsm/overtaken-by-snapshot',
    description:
      'a deposed leader must not misreport a request whose outcome it receives only in a snapshot',
    maxRaftState: 300,
    meanwhile: 20,
    learnsTermFromFollower: false,
  }),
];

/**
 * Number of concurrent requests that the leader receives in each of its two terms. With several,
 * some new requests get the same log indices as overwritten ones.
 */
const AT_ONCE = 3;
/** Time allowed for the new leader's entries to reach the old leader, in ms. */
const CATCH_UP_MS = 200;
/** Time allowed for a deposed leader to learn of its successor, in ms. */
const LEARN_TERM_MS = 1000;
/** Timeout for an election, in ms. */
const ELECTION_MS = 5000;
const POLL_MS = 5;
const FASTER = { kind: 'clock', driftPpm: 500_000 } as const;
const SLOWER = { kind: 'clock', driftPpm: -500_000 } as const;

/**
 * A scenario in which a leader is deposed, has its pending requests overwritten, and is elected
 * again. Its new requests get the same log indices as the overwritten ones, and it must not confuse
 * their results.
 */
export const rsmIndexAgain: Scenario = defineScenario({
  name: 'rsm/index-again',
  description: 'a re-elected leader starts new requests at the indices of its overwritten requests',
  params: z.object({ ...raftFields }),
  brokenAssumptions: brokenFixedTiming,
  layers: rsmLayers,
  atLeast: { 'leads again': 1 },
  setup: (t) => new RsmCluster(t, -1),
  async run(_t, cluster) {
    for (let round = 0; round < ROUNDS; round++) await leadAgain(cluster, round);
  },
});

async function leadAgain(cluster: RsmCluster, round: number): Promise<void> {
  const { t, replicas } = cluster;
  const old = await cluster.someLeader();
  const others = [...replicas.ids.keys()].filter((i) => i !== old);
  const submitted: Promise<unknown>[] = [];
  const submit = (): void => {
    for (let n = 0; n < AT_ONCE; n++) submitted.push(cluster.submit(old, 'inc'));
  };
  replicas.partition([[old], others]);
  submit();
  await cluster.one('null', others);
  replicas.heal();
  await t.sleep(CATCH_UP_MS);
  const next = await leaderAmong(cluster, others);
  const voter = others.find((i) => i !== next)!;
  const clocks = [
    { id: `ahead #${round}`, node: replicas.ids[old]!, ...FASTER },
    { id: `behind #${round}`, node: replicas.ids[voter]!, ...SLOWER },
  ];
  for (const clock of clocks) t.inject(clock);
  replicas.partition([[next], [old, voter]]);
  if ((await leaderAmong(cluster, [old, voter])) === old) t.count('leads again');
  submit();
  replicas.heal();
  for (const { id } of clocks) t.heal(id);
  if (mayWaitForIndex(cluster)) {
    // Fill the indices of both batches. Wait first, because a request to the server that has been
    // deposed last would itself wait for an index that nothing fills.
    await t.sleep(LEARN_TERM_MS);
    for (let n = 0; n <= 2 * AT_ONCE; n++) await cluster.one('null');
  }
  await expectReply(cluster, Promise.all(submitted), ANSWER_MS);
}

function mayWaitForIndex({ t }: RsmCluster): boolean {
  return t.declaredLayers().makeRsm.mayWaitForIndex === true;
}

/** Asserts that the requests to a deposed leader return within `ms` after a partition has ended. */
function expectReply({ t }: RsmCluster, requests: Promise<unknown>, ms: number): Promise<void> {
  return t.expectDone('a deposed leader returns from its pending requests', ms, requests, () => ({
    kind: `a request has no answer ${ms} ms after the network has healed`,
    message: `a request to the deposed leader was still pending ${ms} ms after the partition ended`,
  }));
}

/**
 * Waits until one of the servers in `among` is the leader, and returns its index. Returns
 * `among[0]` if none is elected in time.
 */
async function leaderAmong({ t, replicas }: RsmCluster, among: readonly number[]): Promise<number> {
  const untilMs = t.now() + ELECTION_MS;
  let leader: number | undefined;
  while (leader === undefined && t.now() < untilMs) {
    await t.sleep(POLL_MS);
    leader = await replicas.leader(among);
  }
  return leader ?? among[0]!;
}

async function goRound(
  cluster: RsmCluster,
  round: number,
  { meanwhile, learnsTermFromFollower, maxRaftState }: GivenUp,
): Promise<void> {
  const { t, replicas } = cluster;
  const before = await settledCounter(cluster);
  const leader = await cluster.someLeader();
  const others = [...replicas.ids.keys()].filter((i) => i !== leader);
  await t.sleep(QUIET_MS);
  const deaf = `deaf #${round}`;
  const to = replicas.ids[leader]!;
  t.inject({ id: deaf, kind: 'loss', atMs: t.now(), to, ppm: 1_000_000 });
  const request = cluster.submit(leader, 'inc');
  await t.sleep(DEAF_MS);
  replicas.partition([[leader], others]);
  t.heal(deaf);

  for (let n = 0; n < meanwhile; n++) await cluster.one('null', others);
  if (learnsTermFromFollower) await connectToFollower(cluster, leader, others);
  replicas.heal();
  const needsTimeout = maxRaftState >= 0 && mayWaitForIndex(cluster);
  await expectReply(cluster, request, needsTimeout ? TIMEOUT_MS : ANSWER_MS);
  const answer = await request;
  const returnEvent = cluster.returnEvents[leader] ?? [];
  const isExecuted = (await settledCounter(cluster)) > before;
  const isDenied = answer?.err === 'ErrWrongLeader' && !answer.isMaybe;
  const said = `${to} answered ${JSON.stringify(answer)} to an inc`;
  t.expect(
    'a request that was reported as rejected is never applied',
    !(isDenied && isExecuted),
    () => ({
      kind: `${said}, which is counted`,
      subject: { node: to, event: [returnEvent, t.world.events].flat() },
      message:
        `${to} returned ${valueText(answer)} for an inc request, which means that it was ` +
        'not applied, but the counter includes it',
    }),
  );
}

/**
 * Returns the counter's value. It first commits a no-op, so that every earlier request has been
 * either applied or overwritten.
 */
async function settledCounter(cluster: RsmCluster): Promise<number> {
  const { replicas } = cluster;
  await cluster.one('null');
  return Math.max(...replicas.ids.map((_, i) => replicas.server(i)?.counter.value ?? 0));
}

/**
 * Connects the old leader to one follower of the new leader. The follower's replies reveal the new
 * term, but not which entries have been committed.
 */
async function connectToFollower(
  { t, replicas }: RsmCluster,
  old: number,
  others: readonly number[],
): Promise<void> {
  const leader = await replicas.leader(others);
  const follower = others.find((i) => i !== leader)!;
  replicas.partition([[old, follower], others.filter((i) => i !== follower)]);
  await t.sleep(MEETING_MS);
}
