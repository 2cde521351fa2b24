/** Tests that the timeline of a lab's failure tells the story of that lab's own layer. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { falseLines } from '../framework/explain/testing/false-lines.ts';
import type { JobReport } from '../framework/harness/job/job.ts';
import { failureTimelineLines } from '../framework/report/text/failure-timeline.ts';
import { showsView } from '../framework/definitions/recording/layer-call.ts';
import { Registry } from '../framework/pack/registry.ts';
import type { RunResult } from '../framework/definitions/judge/result.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import type { CoordinatorView, TaskView } from '../mapreduce/index.ts';
import { Trace, World, type Env } from '../sim/index.ts';
import { traceTasks } from './lab1-mapreduce/task-trace.ts';
import { MachineTrace, UNSHARDED } from './lab4-kvraft/machine-trace.ts';
import { packs } from './catalogue.ts';
import { userModules } from './node-catalogue.ts';
import { Fixture } from '../framework/loader/load/node-fixture.ts';

const registry = new Registry(packs);

async function run(
  scenario: string,
  bug: string,
  isTraced: boolean,
  seed = '1',
): Promise<JobReport> {
  const fixture = await Fixture.open(registry, { scenario, bug, overrides: {} }, userModules);
  return await fixture.run({ from: { seed }, isTraced });
}

/** Returns the timeline of a known bug's run, with single spaces between its words. */
async function timelineOf(scenario: string, bug: string, seed?: string): Promise<string> {
  const [traced, plain] = [
    await run(scenario, bug, true, seed),
    await run(scenario, bug, false, seed),
  ];
  expect(traced.result.verdict).toBe('violation');
  expect(traced.result.digest).toBe(plain.result.digest);
  expect(falseLines(traced)).toEqual([]);
  const text = failureTimelineLines(traced, 100).join(' ');
  return stripVTControlCharacters(text).replaceAll(/\s+/g, ' ');
}

test('lab 1 shows the history of a task that ran twice, and each attempt on one line', async () => {
  const text = await timelineOf('mapreduce/chaos', 'MR3');

  expect(text).toMatch(
    /map task (\d+) idle -> running on w\d.*a timer fires: map task \1 running on w\d -> idle/,
  );
  expect(text).toMatch(
    /appends to the existing file pairs\S+ \(\d+ -> \d+ bytes\), and writes 9 more files/,
  );
  expect(text).toMatch(/State at \S+ s: coordinator map tasks 0\.\.23 done/);
});

test('lab 3 shows the delivery of an entry only if it fails the run', async () => {
  const text = await timelineOf('raft/chaos-5', 'R31');
  expect(text.match(/Raft delivers an entry \{index:\d+\}/g)).toHaveLength(1);
});

test('lab 4A follows a request from its call to its result, without Raft', async () => {
  const text = await timelineOf('rsm/leader-partition', 'K1', '2');

  expect(text).toMatch(/s2 submit \{op:dec\} is called: raft\.start returns \{index:3 /);
  expect(text).toMatch(/s[01] submit \{op:inc\} is called: raft\.start returns \{index:3 /);
  expect(text).toMatch(/s2 applies \{op:inc\} at index 3.*s2 submit \{op:dec\} returns \{err:OK/);
  expect(text).not.toContain('AppendEntries');
});

test('lab 4B shows a reply after its application, and the first attempt of a put', async () => {
  const text = await timelineOf('kvraft/one-partition', 'K39');

  expect(text).toMatch(/receives put [^:]*:.*?\(reply lost/);
  expect(text).not.toMatch(/: replies OK \S+ \d+ (\* )?(s\d )+applies put/);
});

test('lab 4A shows a call that never returns, and the application of its request', async () => {
  const text = await timelineOf('rsm/leader-failure', 'K7');

  expect(text).toMatch(
    /role candidate -> leader.*\(submit has not returned\).*applies \{op:inc\} at index 1/,
  );
});

test('lab 4B shows what a restored snapshot did to the cited key', async () => {
  const text = await timelineOf('kvraft/chaos-5', 'K37');

  expect(text).toMatch(/restores the snapshot .*key (\w+) stays .* applies .*\1.* at index \d+/);
});

test('lab 5 shows the cited key and its shard before and after the deciding step', async () => {
  const text = await timelineOf('shardkv/chaos-3', 'S29');

  expect(text).toMatch(
    /applies put \{key:(\w+) .*applies freezeShard .*key \1 \{[^}]+\} -> absent/,
  );
  expect(text).toMatch(/shard \d+ serving with [1-9]\d* keys? -> frozen with 0 keys/);
});

test('the failing event says what its node did', async () => {
  const text = await timelineOf('mapreduce/early-exit', 'MR5');

  expect(text).toMatch(/\* w\d receives reply .*exit.* from coordinator: exits/);
});

test('a request that is a string and has no index is not mistaken for a restore', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  const entries = new Map([['old', { value: 'x', version: 1 }]]);
  world.addNode('s0', () => {
    const tracing = { log: '', isRoutine: true, data: UNSHARDED };
    const machine = new MachineTrace(world, 's0', { view: () => ({ entries }) }, tracing);
    const put = (): unknown => entries.set('new', { value: 'y', version: 1 });
    machine.applying('put new y', undefined, put, () => 'OK');
  });
  await world.run({ untilMs: 1 });
  const subject = { key: ['new', 'old'], event: 1 };
  const result = { verdict: 'violation', subject } as Partial<RunResult> as RunResult;
  const text = failureTimelineLines({ result, trace: trace.toColumns() }, 200).join(' ');

  expect(text).toContain('key new absent -> {value:y version:1}');
  expect(text).not.toContain('key old');
});

test.for([
  ['copies its keys', 200],
  ['returns its own table', 1000],
] as const)('a view that %s is read around the first %i requests', async ([kind, count]) => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  const rows = new Map<string, { value: string; version: number }>();
  const view = (): object => ({ entries: kind === 'copies its keys' ? new Map(rows) : rows });
  world.addNode('s0', () => {
    const tracing = { log: '', isRoutine: true, data: UNSHARDED };
    const machine = new MachineTrace(world, 's0', { view }, tracing);
    for (let i = 0; i < 1000; i++) {
      const put = (): unknown => rows.set(`k${i}`, { value: 'x', version: 1 });
      machine.applying({ key: `k${i}` }, i, put, () => 'OK');
    }
  });
  await world.run({ untilMs: 1 });

  expect(trace.records.filter(showsView).length).toBeCloseTo(count, -1);
});

test('a task has no status once the view of the coordinator throws', async () => {
  const trace = new Trace();
  const world = new World(1, { host: nodeHost(), trace });
  world.addNode('coordinator', async (env) => {
    let maps: TaskView[] | undefined = [{ status: 'running', workers: ['w0'] }];
    const view = (): CoordinatorView => ({ maps: [...maps!], reduces: [] });
    traceTasks(world, env.id, { handlers: {}, done: () => false, view }, 1);
    await env.sleep(10);
    maps = undefined;
  });
  await world.run({ untilMs: 20 });
  const result = { verdict: 'violation' } as RunResult;
  const text = failureTimelineLines({ result, trace: trace.toColumns() }, 200).join(' ');

  expect(text).toMatch(/map task 0 running on w0 -> unknown.*State at .* map task 0 unknown/s);
});

test.for<[string, (env: Env) => () => unknown]>([
  ['rejects', () => () => Promise.reject(new Error('not ready'))],
  ['awaits a timer', (env) => async () => await env.sleep(1)],
  ['sends a message', (env) => () => env.send('s0', 'hello', {})],
  ["reads the host's clock", () => () => Date.now()],
])('a view that %s does not change a traced run', async ([, makeView]) => {
  const outcome = async (hasView: boolean): Promise<unknown[]> => {
    const world = new World(1, { host: nodeHost(), trace: new Trace() });
    world.addNode('s0', (env) => {
      const tracing = { log: '', isRoutine: true, data: UNSHARDED };
      const machine = hasView ? { view: makeView(env) } : {};
      new MachineTrace(world, 's0', machine, tracing).restoring('[]', () => {});
    });
    await world.run({ untilMs: 10 });
    return [world.kernel.failure, world.kernel.event];
  };

  expect(await outcome(true)).toEqual(await outcome(false));
});
