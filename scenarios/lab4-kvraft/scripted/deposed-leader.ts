import { z } from 'zod';
import { defineScenario, type Scenario } from '../../../harness/define/scenario.ts';
import { RsmCluster, rsmLayers } from '../rsm-cluster.ts';

const ROUNDS = 4;
/** Long enough for all that was sent to be answered, in ms. */
const QUIET_MS = 30;
/** For so long a leader still sends to others, whose replies are lost, in ms. */
const DEAF_MS = 20;
/** For so long an old leader reaches only a follower, in ms: a heartbeat or two. */
const MEETING_MS = 200;
/** A request is answered so soon after its leader has learnt that it is deposed, in ms. */
const ANSWER_MS = 2000;

interface GivenUp {
  readonly name: string;
  readonly description: string;
  readonly maxRaftState: number;
  /** Requests that others carry out before the old leader is back. */
  readonly meanwhile: number;
  /** It learns of the new term from a follower, before it learns what was committed. */
  readonly isToldByOthers: boolean;
}

/** A leader is deposed with a request under way that its successor carries out. */
function givenUp(row: GivenUp): Scenario {
  const { name, description, maxRaftState } = row;
  return defineScenario({
    name,
    description,
    params: z.object({}),
    layers: rsmLayers,
    setup: (t) => new RsmCluster(t, maxRaftState),
    async run(_t, cluster) {
      for (let round = 0; round < ROUNDS; round++) await goRound(cluster, round, row);
    },
  });
}

export const rsmGivenUp: readonly Scenario[] = [
  givenUp({
    name: 'rsm/deposed-under-way',
    description: 'what a deposed leader says is not executed, its successor does not execute',
    maxRaftState: -1,
    meanwhile: 1,
    isToldByOthers: true,
  }),
  givenUp({
    name: 'rsm/overtaken-by-snapshot',
    description: 'the same, and what became of it the old leader has only in a snapshot',
    maxRaftState: 300,
    meanwhile: 20,
    isToldByOthers: false,
  }),
];

/** So many requests are under way each time, so that some of them have the same index. */
const AT_ONCE = 3;
/** Another leader's entries arrive in so long, in ms. */
const CATCH_UP_MS = 200;
/** Longer than an election takes, in ms. */
const ELECTION_MS = 5000;
const POLL_MS = 5;
const FASTER = { kind: 'clock', driftPpm: 500_000 } as const;
const SLOWER = { kind: 'clock', driftPpm: -500_000 } as const;

/** Entries that were replaced make room, and a server that leads again uses their indices. */
export const rsmIndexAgain: Scenario = defineScenario({
  name: 'rsm/index-again',
  description: 'a leader that is back starts requests at the indices of those that it has lost',
  params: z.object({}),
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
  for (const clock of clocks) t.world.begin(clock);
  replicas.partition([[next], [old, voter]]);
  if ((await leaderAmong(cluster, [old, voter])) === old) t.count('leads again');
  submit();
  replicas.heal();
  for (const { id } of clocks) t.world.lift(id);
  await t.expectDone('a deposed leader answers', ANSWER_MS, Promise.all(submitted), () => {
    return `a request has no answer ${ANSWER_MS} ms after the network has healed`;
  });
}

/** Whoever leads of them, once somebody does. */
async function leaderAmong({ t, replicas }: RsmCluster, among: readonly number[]): Promise<number> {
  const untilMs = t.world.now() + ELECTION_MS;
  let leader: number | undefined;
  while (leader === undefined && t.world.now() < untilMs) {
    await t.sleep(POLL_MS);
    leader = await replicas.leader(among);
  }
  return leader ?? among[0]!;
}

async function goRound(
  cluster: RsmCluster,
  round: number,
  { meanwhile, isToldByOthers }: GivenUp,
): Promise<void> {
  const { t, replicas } = cluster;
  const before = await counted(cluster);
  const leader = await cluster.someLeader();
  const others = [...replicas.ids.keys()].filter((i) => i !== leader);
  await t.sleep(QUIET_MS);
  const deaf = `deaf #${round}`;
  const to = replicas.ids[leader]!;
  t.world.begin({ id: deaf, kind: 'loss', atMs: t.world.now(), to, ppm: 1_000_000 });
  const request = cluster.submit(leader, 'inc');
  await t.sleep(DEAF_MS);
  replicas.partition([[leader], others]);
  t.world.lift(deaf);

  for (let n = 0; n < meanwhile; n++) await cluster.one('null', others);
  if (isToldByOthers) await tellByOthers(cluster, leader, others);
  replicas.heal();
  await t.expectDone('a deposed leader answers', ANSWER_MS, request, () => {
    return `a request has no answer ${ANSWER_MS} ms after the network has healed`;
  });
  const answer = await request;
  const isExecuted = (await counted(cluster)) > before;
  const isDenied = answer?.err === 'ErrWrongLeader' && !answer.isMaybe;
  const said = `${to} answered ${JSON.stringify(answer)} to an inc`;
  t.expect('what is said not to happen does not happen', !(isDenied && isExecuted), () => {
    return `${said}, which is counted`;
  });
}

/** The counter, once a later request is done: no earlier one can still change it. */
async function counted(cluster: RsmCluster): Promise<number> {
  const { replicas } = cluster;
  await cluster.one('null');
  return Math.max(...replicas.ids.map((_, i) => replicas.server(i)?.counter.value ?? 0));
}

/** The old leader learns of the new term from a follower, which cannot tell what is committed. */
async function tellByOthers(
  { t, replicas }: RsmCluster,
  old: number,
  others: readonly number[],
): Promise<void> {
  const leader = await replicas.leader(others);
  const follower = others.find((i) => i !== leader)!;
  replicas.partition([[old, follower], others.filter((i) => i !== follower)]);
  await t.sleep(MEETING_MS);
}
