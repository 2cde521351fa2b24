import type { StartResult } from '../../raft/index.ts';
import type { Official } from './assertions.ts';
import type { Cluster } from './cluster.ts';
import { serverIds } from './server-ids.ts';
import { ELECTION_MS, type OfficialTest } from './official.ts';

/** Size of each command in the test that counts the bytes sent in RPCs, in bytes. */
const LARGE_BYTES = 5000;

/** Part 3B: log replication. */
export const tests3B: readonly OfficialTest[] = [
  {
    name: 'raft/basic-agree',
    test: 'TestBasicAgree3B',
    description: 'three commands get the indices 1, 2 and 3',
    servers: 3,
    async script(official, { size }) {
      for (let index = 1; index <= 3; index++) {
        const early = official.committed(index);
        official.presume('no entry is applied before a command is submitted', early === 0, () => ({
          kind: `${early} servers applied index ${index} before anything was started there`,
          message:
            `${early} servers applied index ${index} before any command was started at that ` +
            'index',
        }));
        const got = await official.agree(size, false);
        official.presume('commands get consecutive indices', got === index, () => ({
          kind: `command ${index} was committed at index ${got}`,
          message: `command number ${index} was committed at index ${got}; expected index ${index}`,
        }));
      }
    },
  },
  {
    name: 'raft/rpc-bytes',
    test: 'TestRPCBytes3B',
    description: 'each command is sent to each peer only once',
    servers: 3,
    async script(official, { size }, t) {
      await official.agree(size, false);
      const { counters } = t.world.network;
      const before = counters.bytes;
      let sent = 0;
      for (let index = 2; index < 12; index++) {
        const command = `${official.command()}`.padEnd(LARGE_BYTES, 'x');
        const got = await official.one(command, size, false);
        official.presume('commands get consecutive indices', got === index, () => ({
          kind: `expected index ${index}, got ${got}`,
          message: `a command was committed at index ${got}; expected index ${index}`,
        }));
        sent += command.length;
      }
      const bytes = counters.bytes - before;
      const most = size * sent + 50_000;
      t.expectWithin('replication does not send too many bytes', bytes <= most, () => ({
        subject: { node: serverIds(size) },
        kind: `${bytes} bytes for ${sent}, at most ${most}`,
        message:
          `the servers sent ${bytes} bytes to replicate ${sent} bytes of commands, but the ` +
          `limit is ${most}`,
      }));
    },
  },
  {
    name: 'raft/follower-failure',
    test: 'TestFollowerFailure3B',
    description:
      'followers fail one by one; commits continue after the first failure and stop after the ' +
      'second',
    servers: 3,
    async script(official, cluster, t) {
      const { size } = cluster;
      await official.agree(size, false);
      const first = await official.checkOneLeader();
      cluster.disconnect((first + 1) % size);
      await official.agree(size - 1, false);
      await t.sleep(ELECTION_MS);
      await official.agree(size - 1, false);
      const leader = await official.checkOneLeader();
      cluster.disconnect((leader + 1) % size);
      cluster.disconnect((leader + 2) % size);
      const started = await cluster.start(leader, official.command());
      expectStarted(official, started, 4);
      await t.sleep(2 * ELECTION_MS);
      official.checkNoAgreement(4);
    },
  },
  {
    name: 'raft/leader-failure',
    test: 'TestLeaderFailure3B',
    description:
      'leaders fail one by one; commits continue after the first failure and stop after the ' +
      'second',
    servers: 3,
    async script(official, cluster, t) {
      const { size } = cluster;
      await official.agree(size, false);
      cluster.disconnect(await official.checkOneLeader());
      await official.agree(size - 1, false);
      await t.sleep(ELECTION_MS);
      await official.agree(size - 1, false);
      cluster.disconnect(await official.checkOneLeader());
      for (const i of cluster.ids.keys()) await cluster.start(i, official.command());
      await t.sleep(2 * ELECTION_MS);
      official.checkNoAgreement(4);
    },
  },
  {
    name: 'raft/fail-agree',
    test: 'TestFailAgree3B',
    description: 'a disconnected follower catches up after it reconnects',
    servers: 3,
    async script(official, cluster, t) {
      const { size } = cluster;
      await official.agree(size, false);
      const follower = ((await official.checkOneLeader()) + 1) % size;
      cluster.disconnect(follower);
      await official.agree(size - 1, false);
      await official.agree(size - 1, false);
      await t.sleep(ELECTION_MS);
      await official.agree(size - 1, false);
      await official.agree(size - 1, false);
      cluster.connect(follower);
      await official.agree();
      await t.sleep(ELECTION_MS);
      await official.agree();
    },
  },
  {
    name: 'raft/fail-no-agree',
    test: 'TestFailNoAgree3B',
    description:
      'nothing commits while too many followers are disconnected; commits resume after healing',
    servers: 5,
    async script(official, cluster, t) {
      const { size } = cluster;
      await official.agree(size, false);
      const leader = await official.checkOneLeader();
      const followers = [1, 2, 3].map((i) => (leader + i) % size);
      for (const i of followers) cluster.disconnect(i);
      expectStarted(official, await cluster.start(leader, official.command()), 2);
      await t.sleep(2 * ELECTION_MS);
      official.checkNoAgreement(2);
      for (const i of followers) cluster.connect(i);
      // The disconnected majority may have elected its own leader, which lacks the entry.
      const next = await official.checkOneLeader();
      const second = await cluster.start(next, official.command());
      const isLeader = second?.isLeader === true;
      official.presume('a leader accepts commands', isLeader, () => `s${next} rejected start()`);
      const index = second?.index ?? 0;
      official.presume(
        'a command submitted after the partition heals gets index 2 or 3',
        index === 2 || index === 3,
        () => ({
          kind: `it is ${index}`,
          message: `after the partition healed, start() returned index ${index}; expected 2 or 3`,
        }),
      );
      await official.agree();
    },
  },
  {
    name: 'raft/concurrent-starts',
    test: 'TestConcurrentStarts3B',
    description: 'five commands started concurrently in one term are all committed',
    servers: 3,
    async script(official, cluster, t) {
      for (let attempt = 0; attempt < 5; attempt++) {
        if (attempt > 0) await t.sleep(3000);
        if (await startConcurrently(official, cluster)) return;
      }
      t.expectInTime('a term lasts long enough to commit concurrent commands', false, () => ({
        kind: 'the term changed in five attempts',
        message: 'the term changed during each of five attempts to start concurrent commands',
      }));
    },
  },
  {
    name: 'raft/rejoin',
    test: 'TestRejoin3B',
    description: 'a partitioned leader rejoins and discards its uncommitted entries',
    servers: 3,
    async script(official, cluster) {
      await official.agree();
      const first = await official.checkOneLeader();
      cluster.disconnect(first);
      for (let i = 0; i < 3; i++) await cluster.start(first, official.command());
      await official.agree(2);
      const second = await official.checkOneLeader();
      cluster.disconnect(second);
      cluster.connect(first);
      await official.agree(2);
      cluster.connect(second);
      await official.agree();
    },
  },
  {
    name: 'raft/backup',
    test: 'TestBackup3B',
    description: 'leaders back up quickly over long conflicting follower logs',
    servers: 5,
    script: backUp,
  },
  {
    name: 'raft/count',
    test: 'TestCount3B',
    description: 'elections, agreement and idle periods use few RPCs',
    servers: 3,
    script: countRpcs,
  },
];

function expectStarted(official: Official, started: StartResult | undefined, index: number): void {
  official.presume('a leader accepts commands', started?.isLeader === true, () => ({
    kind: 'start() was rejected',
    message: 'start() on the leader returned isLeader: false',
  }));
  official.presume('commands get consecutive indices', started?.index === index, () => ({
    kind: `expected index ${index}, got ${started?.index}`,
    message: `start() returned index ${started?.index}; expected index ${index}`,
  }));
}

function startAll(
  cluster: Cluster,
  { leader, commands }: { readonly leader: number; readonly commands: readonly number[] },
): Promise<(StartResult | undefined)[]> {
  return Promise.all(commands.map((command) => cluster.start(leader, command)));
}

/**
 * Submits several commands concurrently, and checks that all of them commit. Returns false if the
 * term changed in the meantime, in which case the caller must try again.
 */
async function startConcurrently(official: Official, cluster: Cluster): Promise<boolean> {
  const { size } = cluster;
  const leader = await official.checkOneLeader();
  const first = await cluster.start(leader, official.command());
  if (first?.isLeader !== true) return false;
  const commands = Array.from({ length: 5 }, () => official.command());
  const started = (await startAll(cluster, { leader, commands })).filter((each) => {
    return each?.isLeader === true && each.term === first.term;
  }) as StartResult[];
  if (!(await isAllInTerm(cluster, first.term))) return false;
  const texts: string[] = [];
  for (const { index } of started) {
    const text = await official.wait(index, size, first.term);
    if (text === undefined) return false;
    texts.push(text);
  }
  for (const command of commands) {
    official.presume(
      'every command that the leader accepts is committed',
      texts.includes(String(command)),
      () => ({
        kind: `indices ${started.map(({ index }) => index).join(', ')} hold no ${command}`,
        message:
          `command ${command} was started, but it was not committed at any of the indices ` +
          `that start() returned: ${started.map(({ index }) => index).join(', ')}`,
      }),
    );
  }
  // The commands must get consecutive indices. This is stricter than the course's test, which
  // accepts them at any index.
  const inOrder = started.toSorted((x, y) => x.index - y.index);
  const areNext = inOrder.every(({ index }, i) => index === first.index + 1 + i);
  const areOwn = texts.every((text, i) => text === String(commands[i]));
  official.presume('concurrent commands get consecutive indices', areNext && areOwn, () => {
    const indexContents = started.map(({ index }, i) => `${index} holds ${texts[i]}`).join(', ');
    return {
      kind: `${commands.join(', ')} were started after index ${first.index}, and ${indexContents}`,
      message:
        `the commands ${commands.join(', ')} should fill the indices right after ` +
        `${first.index}, each at the index that start() returned, but index ${indexContents}`,
    };
  });
  return true;
}

async function isAllInTerm(cluster: Cluster, term: number): Promise<boolean> {
  for (const i of cluster.ids.keys()) {
    if ((await cluster.state(i))?.term !== term) return false;
  }
  return true;
}

function expectText(
  official: Official,
  { text, index, command }: { text: string; index: number; command: number },
): void {
  official.presume(
    'every command that the leader accepts is committed',
    text === String(command),
    () => ({
      kind: `index ${index} holds ${text}, not ${command}`,
      message:
        `start() returned index ${index} for command ${command}, but ${text} was committed at ` +
        'that index',
    }),
  );
}

/** Number of commands that `raft/backup` submits at a time to create conflicting logs. */
const PILE = 50;

async function backUp(official: Official, cluster: Cluster, t: Cluster['t']): Promise<void> {
  const { size } = cluster;
  const pile = async (leader: number): Promise<void> => {
    for (let i = 0; i < PILE; i++) await cluster.start(leader, official.command());
  };
  await official.agree();
  // Give a leader with only one follower many commands, which it cannot commit.
  const first = await official.checkOneLeader();
  const place = (offset: number): number => (first + offset) % size;
  for (const offset of [2, 3, 4]) cluster.disconnect(place(offset));
  await pile(first);
  await t.sleep(500);
  for (const offset of [0, 1]) cluster.disconnect(place(offset));
  for (const offset of [2, 3, 4]) cluster.connect(place(offset));
  for (let i = 0; i < PILE; i++) await official.agree(3);
  // Give a second leader with only one follower many more commands that cannot commit.
  const second = await official.checkOneLeader();
  const spare = second === place(2) ? place(3) : place(2);
  cluster.disconnect(spare);
  await pile(second);
  await t.sleep(500);
  // Connect only the first leader, its follower, and `spare`. Of these three, only `spare` has all
  // committed entries.
  for (let i = 0; i < size; i++) cluster.disconnect(i);
  for (const i of [place(0), place(1), spare]) cluster.connect(i);
  for (let i = 0; i < PILE; i++) await official.agree(3);
  for (let i = 0; i < size; i++) cluster.connect(i);
  await official.agree();
}

async function countRpcs(official: Official, cluster: Cluster, t: Cluster['t']): Promise<void> {
  const { counters } = t.world.network;
  await official.checkOneLeader();
  const forElection = counters.calls;
  t.expectWithin(
    'an election does not use too many RPCs',
    forElection >= 1 && forElection <= 30,
    () => ({
      subject: { node: cluster.ids, field: ['term', 'role'] },
      kind: `${forElection} RPCs to elect the first leader, expected 1 to 30`,
      message: `the servers used ${forElection} RPCs to elect the first leader; expected 1 to 30`,
    }),
  );
  const iterations = 10;
  for (let attempt = 0; attempt < 5; attempt++) {
    if (attempt > 0) await t.sleep(3000);
    const leader = await official.checkOneLeader();
    const before = counters.calls;
    const first = await cluster.start(leader, official.command());
    if (first?.isLeader !== true) continue;
    const commands = Array.from({ length: iterations + 1 }, () => official.command());
    const started = await startAll(cluster, { leader, commands });
    if (started.some((each) => each?.term !== first.term)) continue;
    const areTaken = started.every((each) => each!.isLeader);
    // A leader must accept every command. This is stricter than the course's test, which retries if
    // one is rejected.
    official.presume('a leader accepts every command', areTaken, () => ({
      kind: `s${leader} leads term ${first.term} and rejected start()`,
      message:
        `s${leader} is the leader of term ${first.term}, but its start() returned isLeader: ` +
        'false',
    }));
    if (!areTaken) continue;
    for (const [i, each] of started.entries()) expectStarted(official, each, first.index + 1 + i);
    let isDone = true;
    // Do not wait for the last command, which may still be in flight.
    for (const [i, command] of commands.slice(0, iterations).entries()) {
      const index = first.index + 1 + i;
      const text = await official.wait(index, cluster.size, first.term);
      if (text === undefined) isDone = false;
      else expectText(official, { text, index, command });
    }
    if (!(await isAllInTerm(cluster, first.term)) || !isDone) continue;
    const used = counters.calls - before;
    const most = (iterations + 1 + 3) * 3;
    t.expectWithin('committing commands does not use too many RPCs', used <= most, () => ({
      subject: { node: cluster.ids },
      kind: `${used} RPCs for 10 commands, at most ${most}`,
      message: `the servers used ${used} RPCs to commit 10 commands, but the limit is ${most}`,
    }));
    const idleFrom = counters.calls;
    await t.sleep(ELECTION_MS);
    const idle = counters.calls - idleFrom;
    t.expectWithin('an idle cluster does not send too many RPCs', idle <= 60, () => ({
      subject: { node: cluster.ids },
      kind: `${idle} RPCs in an idle second, at most 60`,
      message: `the servers sent ${idle} RPCs in one idle second, but the limit is 60`,
    }));
    return;
  }
  t.expectInTime('a term lasts long enough to commit concurrent commands', false, () => ({
    kind: 'the term changed in five attempts',
    message: 'the term changed during each of five attempts to start concurrent commands',
  }));
}
