/** The scenarios of the HDFS variant, which is an optional part of the lab. */
import {
  type Check,
  type FileInput,
  type FileResult,
  fileWorkload,
  fleet,
  type Hint,
  type HistoryLine,
  recordsAreUnique,
} from '../../../framework/authoring/index.ts';
import { hdfsLayers } from '../reference.ts';
import { appendsOnly, type GfsScenario } from '../scenarios.ts';
import { HARD_LIMIT, rackOf } from './name-node.ts';

const RECOVERY_CHECK = 'lease recovery keeps what readers have seen';

function readsIn(history: readonly HistoryLine[]) {
  return history.flatMap(({ client, input, output, status, event }) => {
    const { op, path } = input as FileInput;
    if (op !== 'read' || status !== 'ok') return [];
    return [{ client, path, event: event!, blocks: (output as FileResult).blocks ?? [] }];
  });
}

const filesOnlyGrow: Check = {
  name: 'a file only grows',
  description: 'of any two reads of a file, one returns a prefix of the other',
  judge({ history }) {
    const longest = new Map<string, readonly string[]>();
    for (const { client, path, blocks, event } of readsIn(history)) {
      const known = longest.get(path) ?? [];
      if (blocks.length > known.length) longest.set(path, blocks);
      const at = blocks.findIndex((block, i) => i < known.length && block !== known[i]);
      if (at < 0) continue;
      const message =
        `${client} found "${blocks[at]}" at offset ${at} of ${path}, where an earlier read had ` +
        `found "${known[at]}"`;
      return {
        verdict: 'violation',
        class: 'safety',
        kind: 'visible data changed',
        message,
        event,
      };
    }
    return undefined;
  },
};

const hdfs = {
  layers: hdfsLayers,
  part: 'hdfs',
  isGraded: true,
  // A record of more than two blocks takes several packets, so a failure can interrupt it.
  clientSide: { ...appendsOnly, workload: fileWorkload(['append', 'append', 'read'], 4) },
  checks: [...fileWorkload().checks, recordsAreUnique, filesOnlyGrow],
};

/** The settings of HDFS in the standard scenarios. */
export const hdfsVariant: Omit<GfsScenario, 'name'> = {
  ...hdfs,
  defaults: { clients: 5, operations: 4, convergeMs: 120_000 },
};

const append = (size: number, thinkMs: number) => ({ op: 'append', path: '/log0', size, thinkMs });
const wait = (thinkMs: number) => ({ op: 'stat', path: '/log0', thinkMs });
const readEach = [0, 1, 2].map((replica) => ({ op: 'read', path: '/log0', replica, thinkMs: 0 }));

export const hdfsScenarios: readonly GfsScenario[] = [
  {
    name: 'hdfs/chaos',
    basedOn: 'gfs/chaos',
    description: 'random faults in the HDFS variant, which must store each record exactly once',
    defaults: { clients: 5, operations: 4, leaseMs: 1500, convergeMs: 120_000 },
    ...hdfs,
  },
  { name: 'hdfs/late-duplicates', basedOn: 'gfs/late-duplicates', ...hdfsVariant },
  {
    name: 'hdfs/lost-rack',
    description: 'a whole rack is lost after the clients have written, and all data must survive',
    defaults: { chunkservers: 6, racks: 2, clients: 3, operations: 6, convergeMs: 10_000 },
    atLeast: { crashes: 1 },
    ...hdfs,
    // Faultlab's NameNode places the replicas, so this says nothing about a user's DataNode.
    isGraded: false,
    plan: () => ({ profile: 'steady' }),
    async run(t, cluster) {
      const { chunkservers, racks, convergeMs } = t.params;
      const lost = t.world.streams.stream('rack').below(racks);
      await t.clientsDone();
      t.crash(fleet('s', chunkservers).filter((id) => rackOf(id, racks) === lost));
      await t.expectDone(
        'all files survive the loss of a rack',
        convergeMs,
        cluster.audit(),
        () => {
          return `the files could not be read within ${convergeMs} ms after rack ${lost} was lost`;
        },
      );
    },
  },
  {
    name: 'hdfs/lease-recovery',
    description:
      'a writer crashes while its packets are in the pipeline; afterwards all replicas must ' +
      'agree, and keep what readers have seen',
    defaults: { chunkservers: 3 },
    ...hdfs,
    plan(stream, { leaseMs }, turn = 0) {
      const random = stream('faults');
      const ppm = turn % 3 === 0 ? 1_000_000 : 500_000;
      const from = random.pick(['s0', 's1']);
      const nextWriter = turn % 2 === 0 ? [] : [wait(300), append(2, 0)];
      const intents = [
        [append(2, 100), append(6, 0)],
        [wait(150), ...readEach, wait(100), ...readEach],
        nextWriter,
        [wait((HARD_LIMIT + 2) * leaseMs), ...readEach],
      ];
      return {
        profile: 'steady',
        clients: intents.map((ops, i) => ({ id: `c${i}`, settings: {}, intents: ops })),
        faults: [
          { id: 'loss', kind: 'loss', from, types: ['packet'], ppm, atMs: 100, untilMs: 650 },
          { id: 'crash', kind: 'crash', node: 'c0', atMs: random.between(190, 250) },
        ],
      };
    },
    async run(t) {
      await t.sleep((HARD_LIMIT + 3) * t.params.leaseMs);
      const reads = readsIn(t.history.lines);
      const longest = Math.max(...reads.map(({ blocks }) => blocks.length));
      for (const { path, blocks, event } of reads.filter(({ client }) => client === 'c3')) {
        t.expect(RECOVERY_CHECK, blocks.length === longest, () => ({
          kind: 'a replica is too short',
          subject: { path, event },
          message: `a recovered replica has ${blocks.length} blocks, but a read found ${longest}`,
        }));
      }
    },
  },
];

export const hdfsHint: Hint = {
  checks: [...hdfs.checks.map(({ name }) => name), RECOVERY_CHECK],
  scenarios: hdfsScenarios.map(({ name }) => name),
  guarantee: 'all replicas keep every packet that was acknowledged or read, exactly once',
  source: 'the handout',
  tests: [],
  questions: [
    'What does a DataNode do with a packet or a truncate that arrives early, late or twice?',
    'Can a reader see a packet that the rest of the pipeline has not acknowledged?',
  ],
};
