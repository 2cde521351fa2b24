/** A report names the device whose queue makes the calls to a user's server time out. */
import { expect, test } from 'vitest';
import { defineSystem, stringWorkload, type Scenario } from '../framework/authoring/index.ts';
import { passText } from '../framework/report/text/pass.ts';
import { LaterReply, type Env } from '../sim/index.ts';
import { runExperiment } from './testing/run-experiment.ts';

interface Request {
  readonly id: string;
  readonly key: string;
  readonly value?: string | undefined;
}

/** The work that a server does for each copy of a request, before it calls `done`. */
type Work = (env: Env, done: () => void) => void;

const flushes: Work = (env, done) => {
  env.disk.append('log', 'x');
  env.disk.flush('log', done);
};

const saves: Work = (env, done) => {
  env.disk.save('log', 'x');
  done();
};

const computes: Work = (env, done) => env.work(18, done);

const sends: Work = (env, done) => {
  env.send('c0', 'copy', {}, { bytes: 1_200_000 });
  done();
};

/** A store whose clients repeat a request every 100 ms, however slow its server is. */
function store(work: Work): Scenario {
  const startServer = (env: Env): void => {
    const [data, results] = [new Map<string, string>(), new Map<string, string>()];
    env.serve({
      op({ id, key, value }: Request) {
        if (!results.has(id)) {
          results.set(id, data.get(key) ?? '');
          if (value !== undefined) data.set(key, value);
        }
        const reply = new LaterReply();
        work(env, () => reply.answer({ value: results.get(id) }));
        return reply;
      },
    });
  };
  const makeClient = (env: Env) => {
    const ask = async (key: string, value?: string): Promise<string> => {
      const request = { id: env.random.token(), key, value };
      for (;;) {
        const reply = await env.call('s0', 'op', request, { timeoutMs: 100 });
        if (reply !== undefined) return (reply as { value: string }).value;
      }
    };
    return { get: ask, put: async (key: string, value: string) => void (await ask(key, value)) };
  };
  const pack = defineSystem({
    name: 'store',
    layers: { startServer, makeClient },
    contract: { startServer: [], makeClient: ['get', 'put'] },
    roles: { server: { nodes: () => ['s0'], start: (env, { layers }) => layers.startServer(env) } },
    client: (env, { layers }) => layers.makeClient(env),
    workload: stringWorkload(['get', 'put']),
    timeouts: () => ({ retry: 100 }),
  });
  return pack.scenarios.find(({ name }) => name === 'store/chaos')!;
}

const LOAD = { hardware: 'cluster-2004', clients: 20, rate: 30, time: '3s' };
const COLLAPSE = { ...LOAD, pause: 's0@1s..1500ms', maxWait: '3s' };

test.for<[string, string, Work]>([
  ['disk', 'flushes', flushes],
  ['disk', 'blocks on its disk', saves],
  ['CPU', 'computes', computes],
  ['network card', 'sends much', sends],
])('a failure names the %s of a server that %s', async ([device, , work]) => {
  const { result } = await runExperiment(store(work), COLLAPSE);
  const calm = await runExperiment(store(work), { ...LOAD, loss: 0, clients: 4 });

  expect(result.note).toMatch(
    RegExp(`^Overload: the queue for the ${device} of s0 was [1-9].* \\d{3} calls to s0 .* 0.1 s`),
  );
  expect([calm.result.verdict, calm.result.overload]).toEqual(['pass', undefined]);
});

test('a busy CPU is named even if the run ends during a rare save', async () => {
  const work: Work = (env, done) => {
    void env.compute(25);
    if (env.random.below(10) === 0) env.disk.save('log', 'x');
    done();
  };
  const { result } = await runExperiment(store(work), { ...COLLAPSE, rate: 35, maxWait: '3035ms' });

  expect(result.note).toContain('the queue for the CPU of s0');
});

test('timeouts behind a pause or a lost reply are no overload', async () => {
  const paused = await runExperiment(
    store((_env, done) => done()),
    { ...LOAD, pause: 's0@1s..2s' },
  );
  const silent = await runExperiment(
    store((env) => flushes(env, () => {})),
    { ...COLLAPSE, pause: undefined, loss: 0, clients: 2 },
  );

  expect([paused.result.verdict, paused.result.overload]).toEqual(['pass', undefined]);
  expect(silent.result.note).toMatch(/^c\d has been waiting for .*\.$/);
});

test('a pass names an overload that has ended, and a later failure does not', async () => {
  const settings = { ...LOAD, clients: 8, pause: 's0@1s..1500ms', time: '9s' };
  const run = await runExperiment(store(flushes), settings);
  const stalled = await runExperiment(store(flushes), {
    ...settings,
    loss: '100%@5s..9s',
    maxWait: '3500ms',
  });

  expect(passText(run, 200)).toMatch(/\n {2}overload the queue for the disk of s0 was 0\.\d+ s /);
  expect(passText(run)).not.toContain('recovered');
  expect(stalled.result.simMs).toBeGreaterThan(8000);
  expect(stalled.result.note).not.toContain('Overload');
});

test('a pass outside an experiment claims a recovery only without an overload', async () => {
  const faults = [{ id: 'pause', kind: 'pause', node: 's0', atMs: 500, untilMs: 1500 }] as const;
  const textOf = async (work: Work): Promise<string> =>
    passText(await runExperiment(store(work), { hardware: 'cluster-2004', clients: 8, faults }));

  expect(await textOf((_env, done) => done())).toContain('the service recovered');
  expect(await textOf(flushes)).toMatch(/^(?![^]*recovered)[^]*overload the queue/);
});
