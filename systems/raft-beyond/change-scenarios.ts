/** The scenarios that test membership changes and leadership transfers. */
import {
  addTextClient,
  type ClientPlan,
  type Cluster,
  deposeServers,
  fleet,
  type Intent,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { Random } from '../../sim/index.ts';
import type { AdminRequest, Outcome } from './contract.ts';
import { drawEpisode, episodeSchema, type Interruption, resizingOf } from './episode.ts';
import { EpisodeRun, LATENCY_MS } from './episode-run.ts';
import type { RaftObserver } from './invariants.ts';
import { expectGroupsSettle } from './liveness.ts';
import {
  administrator,
  lateWriter,
  type RaftScenario,
  START_MS,
  THREE_NODES,
} from './scenarios.ts';
import {
  type ChangeRequest,
  EPISODES,
  jointWorkload,
  makeAdministrator,
  makeClient,
  type RaftParams,
} from './workload.ts';

const JOINT = 'joint-consensus';

/** Returns the `plan` of a scenario with `changes` episodes, drawn from `interruptions`. */
function planEpisodes(interruptions: readonly Interruption[]): NonNullable<RaftScenario['plan']> {
  return (stream, { changes, nodes }, turn = 0) => {
    const draw = (_: unknown, i: number): Intent =>
      drawEpisode(stream(`episode/${i}`), nodes, interruptions, turn * changes + i);
    return {
      profile: 'steady',
      network: { latencyUs: [1000 * LATENCY_MS, 1000 * LATENCY_MS] },
      disk: stream('disk').pick(['perfect', 'lossy', 'torn']),
      clients: [{ id: EPISODES, settings: {}, intents: Array.from({ length: changes }, draw) }],
    };
  };
}

async function runEpisodes(
  t: Tester<RaftParams, unknown>,
  cluster: Cluster<RaftObserver>,
): Promise<void> {
  const { observer } = cluster;
  const script = t.clients.filter(({ id }) => id === EPISODES);
  const episodes = script.flatMap((entry) => t.intentsOf(entry, episodeSchema));
  await t.sleep(START_MS);
  await expectGroupsSettle(t, observer);
  let number = 0;
  for (const episode of episodes) {
    for (;;) {
      const op = resizingOf(episode, observer.leaderOf(0)!.voters.length, t.params.nodes);
      if (op === undefined) break;
      await new EpisodeRun(t, observer, { ...episode, op }, number++).runUninterrupted();
    }
    await new EpisodeRun(t, observer, episode, number++).run();
  }
  // Removed servers are still running, and most of them do not know that they were removed.
  await t.sleep(2 * t.params.electionMs);
  const before = observer.describeLeader(0);
  await t.sleep(4 * t.params.electionMs);
  const after = observer.describeLeader(0);
  t.expectInTime('a removed server does not depose the leader', after === before, () => {
    return `the leader of a healthy group was ${before}, but is now ${after}`;
  });
  await cluster.healAndFinish(t.world.now());
}

const interruptedChanges: RaftScenario = {
  name: 'raft-beyond/interrupted-changes',
  description:
    'changes and transfers reach only some servers, and then a minority fails while the others ' +
    'take snapshots',
  isChaos: true,
  defaults: { nodes: 6, groups: 1, keys: 8, changes: 8 },
  atLeast: { 'splits without a quorum': 1 },
  plan: planEpisodes([
    ['add', 'learner', 'short-of-old'],
    ['add', 'last', 'short-of-new'],
    ['remove-leader', 'last', 'short-of-new'],
    ['add', 'last', 'short-of-old'],
    ['remove', 'last', 'random'],
    ['transfer', 'last', 'short-of-new'],
    ['add', 'last', 'random'],
    ['remove-leader', 'last', 'random'],
    ['add', 'last', 'short-of-new'],
    ['remove', 'last', 'short-of-new'],
    ['transfer', 'last', 'random'],
  ]),
  run: runEpisodes,
};

const interruptedJointChanges: RaftScenario = {
  name: 'raft-beyond/interrupted-joint-changes',
  basedOn: interruptedChanges.name,
  description: 'several voters are replaced at once, and each step reaches only some servers',
  part: JOINT,
  plan: planEpisodes([
    ['reconfigure', 'first', 'short-of-old'],
    ['reconfigure', 'first', 'short-of-new'],
    ['reconfigure', 'first', 'random'],
    ['reconfigure', 'last', 'short-of-new'],
    ['reconfigure', 'last', 'random'],
    ['reconfigure', 'learner', 'random'],
  ]),
};

/** The servers other than a victim, by whether they vote in the current leader's configuration. */
interface OtherServers {
  readonly voters: string[];
  readonly outsiders: string[];
}

/**
 * Returns the `run` of a scenario that deposes servers. The servers that could join the group stay
 * with the victim. Just before each cut, an administrator who can reach both sides sends the
 * request that `requestFor` returns.
 */
function deposeDuring(
  requestFor: (victim: string, others: OtherServers, random: Random) => ChangeRequest,
): NonNullable<RaftScenario['run']> {
  return async (t, cluster) => {
    const othersOf = (victim: string): OtherServers => {
      const { voters = fleet('s', t.params.replicas) } = cluster.observer.leaderOf(0) ?? {};
      const others = fleet('s', t.params.nodes).filter((id) => id !== victim);
      return {
        voters: others.filter((id) => voters.includes(id)),
        outsiders: others.filter((id) => !voters.includes(id)),
      };
    };
    let count = 0;
    await deposeServers(t, {
      alliesOf: (victim) => othersOf(victim).outsiders,
      startChange({ victim }) {
        const others = othersOf(victim);
        t.addClient(`admin${count++}`, async (env) => {
          await makeAdministrator(t, env)(requestFor(victim, others, env.random));
        });
      },
    });
    await cluster.healAndFinish();
  };
}

const deposedServer: RaftScenario = {
  name: 'raft-beyond/deposed-server',
  // A read that waits for a round of heartbeats would block the reader for the whole cut.
  defaults: { groups: 1, keys: 1, changes: 0, reads: 'lease', operations: 50 },
  // The group keeps at least three voters, so that the victim's rivals can elect a successor.
  run: deposeDuring((victim, { voters, outsiders }, random) => {
    const anyOf = (servers: string[]): string => random.shuffle(servers)[0] ?? victim;
    if (random.chance(1, 2)) return { group: 0, op: 'transfer', server: anyOf(voters) };
    if (voters.length < 3) return { group: 0, op: 'add', server: anyOf(outsiders) };
    return { group: 0, op: 'remove', server: anyOf([victim, ...voters]) };
  }),
};

/** A group without changes, whose logs stay equal, so that any rival can succeed the victim. */
const deposedInFixedGroup = (['lease', 'round'] as const).map((reads): RaftScenario => ({
  name: `raft-beyond/deposed-${reads}-reads`,
  basedOn: deposedServer.name,
  description: `one of three servers is cut off with a client that reads in the mode "${reads}"`,
  defaults: { ...THREE_NODES, reads },
  async run(t, cluster) {
    await deposeServers(t, { alliesOf: () => [] });
    await cluster.healAndFinish();
  },
}));

const deposedInJointChange: RaftScenario = {
  name: 'raft-beyond/deposed-in-joint-change',
  basedOn: deposedServer.name,
  description: 'a server is cut off while it makes the servers on its side the only voters',
  part: JOINT,
  run: deposeDuring((victim, { voters, outsiders }) => ({
    group: 0,
    op: 'reconfigure',
    voters: [victim, ...outsiders, ...voters].slice(0, 3),
  })),
};

const jointChaos: RaftScenario = {
  name: 'raft-beyond/joint-chaos',
  basedOn: 'raft-beyond/chaos',
  description: 'random faults, while one administrator replaces voters and another changes one',
  part: JOINT,
  atLeast: { 'under faults': 5, 'joint changes': 1 },
  clientSide: { workload: jointWorkload, client: (env, { params }) => makeClient(env, params) },
};

/**
 * The leader s0 adds s4, but only s4 receives that configuration. Then s1 is elected and removes
 * s0, but only s2 receives that configuration. Now {s0, s3, s4} is a majority of the first
 * configuration, {s1, s2} is a majority of the second, and the two do not overlap.
 */
const disjointMajorities: RaftScenario = {
  name: 'raft-beyond/disjoint-majorities',
  description:
    'two successive leaders each start a membership change, and then the first leader is ' +
    'reconnected',
  defaults: { ...THREE_NODES, nodes: 5, replicas: 4, usesLearners: false },
  plan() {
    const [first, second] = [{ atMs: START_MS, untilMs: 1600 }, { atMs: 1600 }];
    return {
      profile: 'steady',
      clients: [
        lateWriter('c0', 1300),
        administrator('a0', 'add', 's4', START_MS + 10),
        administrator('a1', 'remove', 's0', 1100),
      ],
      faults: [
        {
          id: 'first split',
          kind: 'cut',
          between: [
            ['s0', 's4'],
            ['s1', 's2', 's3'],
          ],
          ...first,
        },
        { id: 's3 gets no entries', kind: 'cut', to: 's3', types: ['AppendEntries'], ...first },
        { id: 's1 wins', kind: 'cut', from: ['s2', 's3'], types: ['PreVote'], ...first },
        {
          id: 'second split',
          kind: 'cut',
          between: [
            ['s0', 's3', 's4'],
            ['s1', 's2'],
          ],
          ...second,
        },
      ],
    };
  },
  run: (_, cluster) => cluster.healAndFinish(3600),
};

/**
 * The number of writes that clients send at once. It is large enough to make the reference
 * implementation take a snapshot.
 */
const BURST = 35;

/**
 * The leader s0 replicates a burst of writes. Its outgoing links then fail, and it appends a
 * configuration that no other server receives. Delayed replies let s0 commit the writes and take a
 * snapshot. Finally, a new leader overwrites the configuration's log entry on s0.
 */
const truncatedChange: RaftScenario = {
  name: 'raft-beyond/truncated-change',
  description:
    'a leader appends a configuration and takes a snapshot, and then a new leader overwrites ' +
    'that configuration',
  defaults: { ...THREE_NODES, nodes: 4, usesLearners: false },
  plan: () => ({
    profile: 'steady',
    clients: [
      ...fleet('c', BURST).map((id, i): ClientPlan => {
        const [read, append] = lateWriter(id, START_MS).intents;
        // Give each client its own key, so that the linearizability check stays fast.
        return {
          id,
          settings: {},
          intents: [read!, append!].map((one) => ({ ...one, key: `k${i}` })),
        };
      }),
      administrator('a0', 'add', 's3', START_MS + 110),
    ],
    faults: [
      {
        id: 'slow',
        kind: 'delay',
        atMs: START_MS,
        untilMs: 600,
        from: ['s1', 's2'],
        to: 's0',
        extraMs: [150, 150],
      },
      {
        id: 'mute',
        kind: 'cut',
        atMs: START_MS + 100,
        untilMs: 1600,
        from: 's0',
        to: ['s1', 's2', 's3'],
      },
      { id: 'no second attempt', kind: 'cut', atMs: 0, from: 'a0', to: ['s1', 's2', 's3'] },
    ],
  }),
  async run(t, cluster) {
    await t.sleep(1600);
    // Check that the servers agree before the network heals. Once it heals, the administrator's
    // retry of the membership change succeeds, which would hide a disagreement about the
    // configuration.
    await expectGroupsSettle(t, cluster.observer);
    await cluster.healAndFinish(t.world.now());
  },
};

/** The leader s0 grows the group from three servers to five, but reaches only the new servers. */
const figure10: RaftScenario = {
  name: 'raft-beyond/figure-10',
  description: 'two servers join at once, while a partition separates the other two old servers',
  part: JOINT,
  defaults: { groups: 1, keys: 1, changes: 0, usesLearners: false },
  plan() {
    const intents = [{ op: 'reconfigure', voters: fleet('s', 5), thinkMs: START_MS + 10 }];
    const groups = [
      ['s0', 's3', 's4', 'a0'],
      ['s1', 's2', 'c0'],
    ];
    return {
      profile: 'steady',
      clients: [lateWriter('c0', 1100), { id: 'a0', settings: {}, intents }],
      faults: [{ id: 'split', kind: 'partition', groups, atMs: START_MS }],
    };
  },
  run: (_, cluster) => cluster.healAndFinish(2000),
};

/**
 * Sends requests to the leader of a group of three that has lost one follower, and checks each
 * reply against the handout.
 */
const unsafeRequests: RaftScenario = {
  name: 'raft-beyond/unsafe-requests',
  description: 'the leader must reject unsafe requests, and transfer its leadership promptly',
  defaults: { nodes: 4, groups: 1, keys: 1, changes: 0 },
  plan: () => ({ profile: 'steady', network: { latencyUs: [10_000, 10_000] }, clients: [] }),
  async run(t, cluster) {
    const { observer } = cluster;
    const { electionMs } = t.params;
    await t.sleep(START_MS);
    await expectGroupsSettle(t, observer);
    const { id: leader, voters } = observer.leaderOf(0)!;
    const [live = leader, dead = leader] = voters.filter((id) => id !== leader);
    const outsider = `s${t.params.nodes - 1}`;
    let clients = 0;
    const send = (op: AdminRequest['op'], server: string, reason?: string): void => {
      t.addClient(`a${clients++}`, async (env) => {
        const options = { timeoutMs: 4 * electionMs };
        const reply = await env.call(leader, 'admin', { group: 0, op, server }, options);
        const status = (reply as Outcome | undefined)?.status ?? 'no reply';
        const isCorrect = reason === undefined || status === 'rejected';
        t.expect('a leader rejects unsafe requests', isCorrect, () => {
          return `${leader} must reject "${op} ${server}", because ${reason}, but gave ${status}`;
        });
      });
    };
    t.inject({ id: 'down', kind: 'crash', node: dead });
    await t.sleep(3 * electionMs);
    send('transfer', outsider, `${outsider} is not a voter`);
    await t.clientsDone();
    send('remove', live, `${dead} is down, so no majority would remain`);
    await t.clientsDone();
    send('add', outsider);
    await t.sleep(1);
    send('remove', dead, `"add ${outsider}" is pending`);
    await t.clientsDone();
    // Let the target fall behind, so that the leader must update its log before the election.
    t.inject({ id: 'lag', kind: 'delay', from: leader, to: live, extraMs: [60, 60] });
    let pinned: string | undefined = leader;
    const intents = [{ op: 'append', key: 'k0', thinkMs: 0 }];
    addTextClient(t, { id: 'c0', settings: {}, intents }, (env) =>
      makeClient(env, t.params, () => pinned),
    );
    await t.sleep(2);
    send('transfer', live);
    await t.sleep(9);
    pinned = undefined;
    t.heal('lag');
    await t.sleep(electionMs);
    const hasMoved = observer.leaderOf(0)?.id === live;
    t.expectInTime('a transfer takes less than an election timeout', hasMoved, () => {
      const current = observer.describeLeader(0);
      return `${electionMs} ms after a transfer to ${live}, the leader is ${current}`;
    });
    await cluster.healAndFinish(t.world.now());
  },
};

const echoedTransfer: RaftScenario = {
  name: 'raft-beyond/echoed-transfer',
  description: "copies of a transfer's messages arrive after a later transfer, and must be ignored",
  defaults: THREE_NODES,
  plan(stream, { electionMs }) {
    const [first, second] = stream('targets').shuffle(['s1', 's2']);
    const laterMs = [7 * electionMs, 8 * electionMs] as const;
    const during = { atMs: START_MS, untilMs: START_MS + electionMs };
    return {
      profile: 'steady',
      clients: [
        administrator('a0', 'transfer', first!, START_MS + 1),
        administrator('a1', 'transfer', second!, START_MS + 2 * electionMs),
      ],
      faults: [
        { id: 'echo', kind: 'duplicate', from: fleet('s', 3), ppm: 1_000_000, laterMs, ...during },
      ],
    };
  },
  async run(t, cluster) {
    const { electionMs } = t.params;
    await t.sleep(START_MS + 6 * electionMs);
    const before = cluster.observer.describeLeader(0);
    await t.sleep(4 * electionMs);
    const after = cluster.observer.describeLeader(0);
    t.expectInTime('an old transfer does not depose the leader', after === before, () => {
      return `the leader of a healthy group was ${before}, but is now ${after}`;
    });
    await cluster.healAndFinish(t.world.now());
  },
};

export const changeScenarios: readonly RaftScenario[] = [
  disjointMajorities,
  truncatedChange,
  interruptedChanges,
  unsafeRequests,
  echoedTransfer,
  figure10,
  interruptedJointChanges,
  jointChaos,
  deposedServer,
  ...deposedInFixedGroup,
  deposedInJointChange,
];
