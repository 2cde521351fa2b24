/** Scenarios that draw a family of cases for one requirement of the handout. */
import {
  type Check,
  type ClientPlan,
  type FileInput,
  fileWorkload,
  fleet,
  type Intent,
} from '../../framework/authoring/index.ts';
import type { FaultAction, Random } from '../../sim/index.ts';
import type { GfsReply } from './contract.ts';
import type { Location } from './master.ts';
import { appendsOnly, type GfsScenario } from './scenarios.ts';
import { valueText } from '../../framework/common/value-text.ts';

export const REQUESTS_CHECK = 'a chunkserver compares versions as the handout requires';

/** Relaxes a check: a read need not see the mutations of the last `locationCacheMs` (§2.7.1). */
function withCachedLocations(check: Check): Check {
  return {
    name: check.name,
    description: `${check.description}, once cached locations have expired`,
    judge(run, cluster) {
      const cacheUs = 1000 * Number(run.plan.params['locationCacheMs'] ?? 0);
      const history = run.history.map((line) => {
        if ((line.input as FileInput).op !== 'read') return line;
        const since = run.history.find(({ invokedUs }) => invokedUs >= line.invokedUs - cacheUs)!;
        // Move the read to the start of the last operation before the oldest usable cache entry.
        const earlier = run.history.findLast(({ invoked }) => invoked < since.invoked);
        return { ...line, invoked: earlier?.invoked ?? -1 };
      });
      return check.judge({ ...run, history }, cluster);
    },
  };
}

const namesCheck = fileWorkload().checks[0]!;
/** The checks of what reads return. */
export const contentChecks: readonly Check[] = fileWorkload().checks.slice(1);

const cachedLocations: GfsScenario = {
  name: 'gfs/cached-locations',
  description:
    'chunkservers become stale while clients can still reach them; a read may be only as old as ' +
    'its cached location',
  defaults: { locationCacheMs: 400, operations: 25, thinkMs: 150, chaosMs: 3000 },
  clientSide: appendsOnly,
  checks: [namesCheck, ...contentChecks.map(withCachedLocations)],
  plan(stream, params, turn = 0) {
    const { chunkservers } = params;
    const servers = fleet('s', chunkservers);
    const node = servers[turn % chunkservers]!;
    const between = [node, ['master', ...servers.filter((id) => id !== node)]] as const;
    const cut: FaultAction = {
      id: 'cut',
      kind: 'cut',
      between,
      atMs: stream('time').between(100, 600),
    };
    // A client that only reads has usually cached the last chunk when its replica is cut off.
    const clients = appendsOnly.workload.drawClients(stream, params, { hasReader: true });
    return { profile: 'steady', clients, faults: chunkservers > 1 ? [cut] : [] };
  },
  run: (_, cluster) => cluster.healAndFinish(),
};

/** The state of one chunkserver's replica according to the handout. Version 0 means none. */
interface ModelReplica {
  readonly version: number;
  readonly blocks: readonly string[];
}

/**
 * Draws a request whose versions are close to those of a replica, applies it to the model, and
 * returns it with the reply that the handout requires.
 */
function drawRequest(
  random: Random,
  model: Map<string, ModelReplica>,
  server: string,
): { method: string; request: object; expected: GfsReply } {
  const own = model.get(server)!;
  const near = (): number => Math.max(1, own.version + random.between(-1, 1));
  const [source, copy] = random.pick([...model]);
  const method = random.pick(['read', 'read', 'version', 'copy']);
  if (method === 'copy' && source !== server && copy.version > 0) {
    if (own.version < copy.version) model.set(server, copy);
    return { method, request: { version: copy.version, source }, expected: { ok: true } };
  }
  if (method === 'version') {
    const current = Math.max(1, own.version + random.between(-3, 1));
    const version = current + random.between(1, 2);
    const ok = current <= own.version && own.version <= version;
    if (ok) model.set(server, { ...own, version });
    return { method, request: { version, current }, expected: { ok } };
  }
  const [version, offset, size] = [near(), random.below(3), random.between(1, 8)];
  const blocks = own.blocks.slice(offset, offset + size);
  const expected = version <= own.version ? { ok: true, blocks } : { ok: false };
  return { method: 'read', request: { version, offset, size }, expected };
}

const requests: GfsScenario = {
  name: 'gfs/requests',
  description:
    'the tester sends requests with older, equal and newer versions to each chunkserver, and ' +
    'restarts it in between',
  defaults: { clients: 1, operations: 6, thinkMs: 0 },
  clientSide: { ...appendsOnly, workload: fileWorkload(['append']) },
  plan: () => ({ profile: 'steady', disk: 'lossy' }),
  async run(t, cluster) {
    await cluster.healAndFinish(0);
    const location = (await t.call('master', 'locate', { path: '/log0', index: 0 })) as Location;
    if (location.error !== undefined || location.version === 0) return;
    const { chunk, version, replicas } = location;
    const whole = { chunk, version, offset: 0, size: 8 };
    const { blocks = [] } = ((await t.call(replicas[0]!, 'read', whole)) ?? {}) as GfsReply;
    t.crash('master');
    const servers = fleet('s', t.params.chunkservers);
    const model = new Map<string, ModelReplica>(
      servers.map((id) => [
        id,
        replicas.includes(id) ? { version, blocks } : { version: 0, blocks: [] },
      ]),
    );
    const random = t.world.streams.stream('requests');
    for (let step = 0; step < 80; step++) {
      const server = random.pick(servers);
      if (random.chance(1, 6)) {
        t.restart(server);
        await t.sleep(5);
      }
      const own = model.get(server)!.version;
      const { method, request, expected } = drawRequest(random, model, server);
      const reply = (await t.call(server, method, { chunk, ...request })) as GfsReply | undefined;
      const actual = { ok: reply?.ok, blocks: expected.blocks && reply?.blocks };
      t.expect(REQUESTS_CHECK, JSON.stringify(actual) === JSON.stringify(expected), () => ({
        kind: `wrong reply to ${method}`,
        message:
          `${server} has version ${own}, and replied to ${method} ${valueText(request)} ` +
          `with ${valueText(reply)} instead of ${valueText(expected)}`,
      }));
    }
  },
};

/**
 * Returns clients that overwrite overlapping blocks of one chunk in rounds. Each round has its own
 * file, so that a later round cannot repair replicas that have diverged.
 */
function drawRivalWrites(random: Random, clients: number, rounds: number): ClientPlan[] {
  return fleet('c', clients).map((id) => ({
    id,
    settings: {},
    intents: fleet('/data', rounds).flatMap((path) =>
      [0, 1].map(() => ({
        op: 'write',
        path,
        offset: random.below(3),
        size: 2,
        thinkMs: random.below(10),
      })),
    ),
  }));
}

export const rivalWrites: GfsScenario = {
  name: 'gfs/rival-writes',
  description:
    'clients overwrite the same blocks, while chunkservers receive late and repeated messages',
  defaults: { keys: 3 },
  plan(stream, { chunkservers, clients, keys }) {
    const links = { from: fleet('s', chunkservers), to: fleet('s', chunkservers), atMs: 0 };
    return {
      profile: 'steady',
      clients: drawRivalWrites(stream('clients'), clients, keys),
      faults: [
        { id: 'late', kind: 'delay', ...links, ppm: 500_000, extraMs: [1, 20] },
        { id: 'twice', kind: 'duplicate', ...links, ppm: 500_000, laterMs: [1, 100] },
      ],
    };
  },
  async run(t, cluster) {
    await t.inTime(t.params.convergeMs, t.clientsDone());
    await cluster.healAndFinish(t.now() + 150);
  },
};

const lateAttempts: GfsScenario = {
  name: 'gfs/late-attempts',
  description: "a client's abandoned attempts reach the primary after its later writes",
  defaults: { leaseMs: 4000 },
  plan(stream) {
    const random = stream('faults');
    const write = (thinkMs: number): Intent => ({
      op: 'write',
      path: '/data0',
      offset: random.below(2),
      size: 2,
      thinkMs,
    });
    const heldMs = random.between(500, 1500);
    const extraMs = [heldMs + 500, heldMs + 600] as const;
    return {
      profile: 'steady',
      clients: [{ id: 'c0', settings: {}, intents: [write(300), write(0), write(2500)] }],
      faults: [
        { id: 'late', kind: 'delay', types: ['mutate'], extraMs, atMs: 250, untilMs: 250 + heldMs },
      ],
    };
  },
};

export const families: readonly GfsScenario[] = [
  cachedLocations,
  requests,
  rivalWrites,
  lateAttempts,
];
