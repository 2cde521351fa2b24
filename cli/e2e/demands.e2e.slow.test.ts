/**
 * Sends each topic of a demand through every entrance that can have it, once with a program that
 * lacks what it has asked for, and once with the closest correct program.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { RULES } from '../../framework/definitions/define/rules.ts';
import { ruleOf, type Topic } from '../../framework/definitions/judge/demands.ts';
import { SearchBudget } from '../../tools/testing/property/node-search-budget.ts';
import { registerModel } from '../../porcupine-ts/index.ts';
import { faultlabMatchers, testProperty } from '../../tools/testing/index.ts';
import {
  clustersFor,
  withCluster,
  type ClusterOptions,
  type KvService,
} from '../../tools/testing/labs.ts';
import { operationInvariant, sometimes } from '../../framework/authoring/core.ts';
import { raftInvariant } from '../../raft/index.ts';
import {
  ENTRANCES,
  inTest,
  openProject,
  PASS,
  type Edit,
  type EntranceName,
  type Program,
} from '../testing/entrances.ts';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const root = scratchFolder('faultlab-demands-');
beforeAll(() => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  return () => warn.mockRestore();
});

interface Row<P> {
  readonly topic: Topic;
  readonly title: string;
  /** What did not happen, and the remedy. */
  readonly message: RegExp;
  readonly wrong: P;
  readonly right: P;
}

interface ProgramRow extends Row<Program> {
  /** The fewest runs that the gap makes vacuous. A `quota` needs 20, which may be a shard. */
  readonly scope: 'run' | 'set' | 'many' | 'quota';
  /** The entrances that can express the programs. Default: all. */
  readonly only?: readonly EntranceName[];
  /** The entrances that an excuse lets pass, apart from the regressions. */
  readonly excused?: readonly EntranceName[];
  /** True if the command or the test has asked, so that the scenario cannot allow the gap. */
  readonly isOfCaller?: true;
}

const ALL = Object.keys(ENTRANCES) as EntranceName[];
/** The entrances that add no faults. */
const UNSEARCHED = ALL.filter((name) => !name.includes('searched'));
const SWEEPS = ['sweep', 'a stored sweep', 'a shard', 'merged shards'] as const;
const OF_SEEDS = ['run', 'replay', 'view', ...SWEEPS] as const;
const OF_PLANS = [
  ...['run', 'replay', 'view', 'the playground'],
  ...['run regressions', 'testRegressions', 'runScenario of plans'],
] as const;

const edited = (...edits: Edit[]): Program => ({ edits });
const withField = (field: string): Program => edited(['checks:', `${field}, checks:`]);
const OWN_FAULTS = /autoFaults: false,\s+world: .*/;
const NO_MODEL: Edit = [/checks: .*/, 'checks: [],'];
const NO_RECORD: Edit = [/t\.record\(.*/, "env.call('server', 'read', null);"];
const crashAt = (atMs: number): Program => ({
  faults: [{ id: 'down', kind: 'crash', node: 'server', atMs, untilMs: atMs + 1 }],
});
const dropping = (type: string): Program => ({
  overrides: [{ link: 'client>server', type, n: 0, fate: 'drop', untilHeal: true }],
});
const alsoDelaying = (type: string): Program =>
  edited(['faults: [', `$&{ kind: 'delay', types: ['${type}'], extraMs: [1, 1], atMs: 0 }, `]);
const searchWithout = (...edits: Edit[]): Program =>
  edited(
    [OWN_FAULTS, 'autoFaults: { crash: false, pause: false },'],
    NO_MODEL,
    NO_RECORD,
    ...edits,
  );
const situation = (holds: boolean): Program => ({
  invariants: `export const odd = sometimes(operationInvariant('odd', () => ${holds}));`,
});
const LATE_CRASH = "{ kind: 'crash', node: 'server', atMs: 9000 }";
const OF_OPERATIONS = "export const any = operationInvariant('any', () => true);";
const OF_RAFT = "export const terms = raftInvariant('terms', () => true);";
const OF_SERVER = "export const keys = kvInvariant('keys', ({ node }) => node.entries !== null);";
const LOCK = "export { makeLock } from 'faultlab/kvsrv';";
const SERVER = `import { makeKvServer as make } from 'faultlab/kvsrv';
  export const makeKvServer = (env) => make(env);`;
const SMALL_LAB = { lab: 'kv/chaos', params: { clients: 1, operations: 20, chaosMs: 200 } };

const PROGRAMS: readonly ProgramRow[] = [
  {
    topic: 'code',
    title: 'a scenario that ignores its layers',
    scope: 'run',
    message: /the code under test did not run\. Check that/,
    wrong: edited(['t.layers(env).', '']),
    right: {},
  },
  {
    topic: 'code',
    title: 'a lab that uses none of the exports',
    scope: 'run',
    message: /uses none of its exports; choose a scenario/,
    wrong: { ...SMALL_LAB, code: LOCK },
    right: { ...SMALL_LAB, code: SERVER },
    only: UNSEARCHED,
    excused: ['suite and grade'],
  },
  {
    topic: 'result',
    title: 'a register that is never read',
    // Only runScenario needs that many.
    scope: 'many',
    message: /could have contradicted the model/,
    wrong: edited([
      "{ op: 'read' }, read, (reply) => reply",
      "{ op: 'write', value: 1 }, read, () => ({})",
    ]),
    right: {},
  },
  {
    topic: 'await',
    title: 'a check without await',
    scope: 'run',
    message: /without waiting for "settles"; add an await/,
    wrong: edited(['t.clientsDone();', "$& t.eventually('settles', 99, () => 'not yet');"]),
    right: edited(['t.clientsDone();', "$& await t.eventually('settles', 99, () => undefined);"]),
  },
  {
    topic: 'name',
    title: 'a watched field that no node shows',
    scope: 'many',
    message: /no node passed "size" to env\.show, although a check reads it; correct the name/,
    wrong: withField("invariants: [{ name: 'i', watches: ['size'], check() {} }]"),
    right: {
      ...withField("invariants: [{ name: 'i', watches: ['panic'], check() {} }]"),
      code: `export const makeServer = (env) =>
        (env.show({ panic: undefined }), env.serve({ read: () => ({ value: null }) }));`,
    },
  },
  {
    topic: 'clients',
    title: 'a scenario without a check that leaves its clients',
    scope: 'set',
    message: /run\(\) returned before the clients had finished.*; await t\.clientsDone/,
    wrong: edited(NO_MODEL, NO_RECORD, ['t.clientsDone()', 't.sleep(2)']),
    right: edited(NO_MODEL, NO_RECORD),
    only: UNSEARCHED,
  },
  {
    topic: 'name',
    title: 'a field of a change that no node shows',
    scope: 'set',
    message: /no node passed "size" to env\.show/,
    wrong: withField("invariants: [{ name: 'i', check: (_, { fields }) => void fields.size }]"),
    right: withField(
      "invariants: [{ name: 'i', check: (_, { fields }) => " +
        'void [fields.count, JSON.stringify(fields), structuredClone(fields)] }]',
    ),
    only: ['sweep', 'testProperty'],
  },
  {
    topic: 'name',
    title: 'a node that does not exist',
    scope: 'set',
    message: /reads the node "s0", which does not exist; correct the name/,
    wrong: withField("invariants: [{ name: 'i', check: (state) => void state.get('s0') }]"),
    right: withField("invariants: [{ name: 'i', check: (state) => void state.get('client') }]"),
    only: ['sweep', 'testProperty'],
  },
  {
    topic: 'model',
    title: 'a history without a check',
    scope: 'set',
    message: /no check reads them; add one/,
    wrong: edited(NO_MODEL, ['await t.clientsDone();', "$& t.expect('ends', true);"]),
    right: {},
    excused: ['runScenario of seeds', 'runScenario of plans'],
  },
  {
    topic: 'own invariant',
    title: 'an invariant that never runs',
    scope: 'many',
    message: /"i" never ran, because no node called env\.show; publish a state/,
    wrong: {
      ...withField("invariants: [{ name: 'i', check() {} }]"),
      code: 'export const makeServer = (env) => env.serve({ read: () => ({ value: null }) });',
    },
    right: withField("invariants: [{ name: 'i', check() {} }]"),
  },
  {
    topic: 'invariant',
    title: 'only invariants of another lab',
    isOfCaller: true,
    scope: 'run',
    message: /none of your invariants was evaluated; /,
    wrong: { invariants: OF_RAFT },
    right: { invariants: OF_RAFT + OF_OPERATIONS },
  },
  {
    topic: 'invariant',
    title: 'an invariant without its view()',
    scope: 'run',
    message: /"keys".*view\(\)/,
    wrong: {
      ...SMALL_LAB,
      invariants: OF_SERVER + OF_OPERATIONS,
      code: SERVER.replace('make(env)', '({ handlers: make(env).handlers })'),
    },
    right: { ...SMALL_LAB, invariants: OF_SERVER + OF_OPERATIONS, code: SERVER },
    only: UNSEARCHED,
  },
  {
    topic: 'operation',
    title: 'requests that are not recorded',
    scope: 'run',
    message: /no operation ran\. .*t\.record/,
    wrong: edited(NO_RECORD),
    right: edited(NO_RECORD, NO_MODEL),
  },
  {
    topic: 'operation',
    title: 'a scenario that does not wait for its clients',
    // Only runScenario needs that many.
    scope: 'many',
    message: /no operation ran\. Check that/,
    wrong: edited(['await t.clientsDone', 't.clientsDone']),
    right: {},
  },
  {
    topic: 'wait',
    title: 'a limit without a call',
    isOfCaller: true,
    scope: 'run',
    message: /--max-wait had no wait to check.*t\.record/,
    wrong: { ...edited(NO_RECORD, NO_MODEL), flags: '--max-wait 1s' },
    right: { ...edited(NO_MODEL), flags: '--max-wait 1s' },
    only: OF_SEEDS,
  },
  {
    topic: 'own fault',
    title: 'healing before the clients run',
    scope: 'set',
    message: /t\.heal\(\) ended them at 0 ms; call it later/,
    wrong: edited(['await t.clientsDone();', 't.heal(); $&']),
    right: edited(['await t.clientsDone();', '$& t.heal();']),
  },
  {
    topic: 'own fault',
    title: 'a misspelt type of message',
    scope: 'many',
    message: /no node sends or handles "Read"; correct the fault/,
    wrong: alsoDelaying('Read'),
    right: alsoDelaying('read'),
  },
  {
    topic: 'own fault',
    title: 'one listed fault after the end',
    scope: 'many',
    message: /the scenario's crash "own fault \d" had no effect; change its time/,
    wrong: edited(['faults: [', `$&${LATE_CRASH}, `]),
    right: {},
    only: UNSEARCHED,
  },
  {
    topic: 'own fault',
    title: 'only drawn faults after the end',
    scope: 'many',
    message: /none of the scenario's own faults had an effect; change their times/,
    wrong: edited([/world: .*/, `plan: () => ({ faults: [${LATE_CRASH}] }),`]),
    right: edited([/world: \{ faults: \[(.*),$/m, `plan: () => ({ faults: [${LATE_CRASH}, $1),`]),
    only: UNSEARCHED,
  },
  {
    topic: 'fault',
    title: 'a listed fault after the end',
    isOfCaller: true,
    scope: 'run',
    message: /"down" had no effect; change its time/,
    wrong: crashAt(9000),
    right: crashAt(1),
    only: [...OF_SEEDS, 'runScenario of seeds', 'overSeeds', 'testProperty'],
  },
  {
    topic: 'fault',
    title: 'a named fault after the end',
    isOfCaller: true,
    scope: 'run',
    message: /"crash server@9s" had no effect; change its time/,
    wrong: { flags: '--crash server@9s' },
    right: { flags: '--crash server@1ms..2ms' },
    only: ['run', 'sweep', 'a searched seed', 'a searched sweep'],
  },
  {
    topic: 'saved fault',
    title: 'a fault of a renamed method',
    isOfCaller: true,
    scope: 'run',
    message: /no node sends or handles "get"; correct the fault/,
    wrong: dropping('get'),
    right: dropping('write'),
    only: OF_PLANS,
  },
  {
    topic: 'search',
    title: 'requests that no fault can reach',
    scope: 'set',
    message: /no fault of the search had an effect\. Send requests from clients/,
    wrong: searchWithout(
      [/t\.addClient[^]*?\}\);\n/, ''],
      ['t.clientsDone()', "t.call('server', 'read', 0)"],
    ),
    right: searchWithout(),
    only: ['a searched seed', 'a searched sweep', 'testProperty'],
  },
  {
    topic: 'situation',
    title: 'a situation that never occurs',
    isOfCaller: true,
    scope: 'set',
    message: /"odd" was observed in no run; add faults/,
    wrong: situation(false),
    right: situation(true),
    excused: ['runScenario of seeds'],
  },
  {
    topic: 'probe',
    title: 'a probe that is never reached',
    scope: 'quota',
    message: /"wrote" happened in no run, but should within 20 seeds; check that/,
    wrong: withField("probes: [{ name: 'wrote', within: 20 }]"),
    right: withField("probes: [{ name: 'read', within: 20 }]"),
    only: [...OF_SEEDS, 'suite and grade', 'overSeeds', 'testProperty'],
  },
  {
    topic: 'minimum',
    title: 'too few operations',
    scope: 'quota',
    message: /in 20 of 20 runs, "operations" stayed below 3; make the runs do more/,
    wrong: { ...withField('atLeast: { operations: 3 }'), code: false },
    right: { ...withField('atLeast: { operations: 2 }'), code: false },
    only: [...OF_SEEDS, 'overSeeds'],
  },
  {
    topic: 'disturbance',
    title: 'faults that start after the load has ended',
    scope: 'quota',
    message: /runs, the faults met no operation; start them earlier/,
    wrong: { lab: 'kv', code: false, params: { chaosMs: 600_000, operations: 2, clients: 1 } },
    right: { lab: 'kv', code: false, params: { chaosMs: 300, operations: 60, clients: 1 } },
    only: OF_SEEDS,
  },
];

/** Returns true if an entrance must refuse the pass of a row's wrong program. */
function isVacuous({ topic, scope, excused = [] }: ProgramRow, name: EntranceName): boolean {
  const { judges } = ENTRANCES[name];
  if (excused.includes(name)) return false;
  if (judges === 'a regression') return topic === 'saved fault';
  return judges === 'a whole set' || scope === 'run' || (judges === 'a part' && scope === 'quota');
}

describe.each(PROGRAMS)('$topic: $title', (row) => {
  const { scope, message, wrong, right, only = ALL } = row;
  const runs = scope === 'many' || scope === 'quota' ? 20 : 2;
  const projects = new Map<Program, Awaited<ReturnType<typeof openProject>>>();
  beforeAll(async () => {
    for (const program of [wrong, right]) projects.set(program, await openProject(root, program));
  });

  test.each(only)('%s', async (name) => {
    const outcomeOf = (program: Program): Promise<string> =>
      ENTRANCES[name].enter(projects.get(program)!, runs);

    expect(await outcomeOf(wrong)).toMatch(isVacuous(row, name) ? message : /^pass$/);
    expect(await outcomeOf(right)).toBe(PASS);
  });

  const rule = ruleOf(row.topic)!;
  const entrance = ENTRANCES[only.find((name) => isVacuous(row, name))!];

  test(`the message names ${rule}, and the caller can allow it`, async () => {
    const refusal = await entrance.enter(projects.get(wrong)!, runs);
    const allowed = await openProject(root, { ...wrong, allow: [rule] });

    expect(refusal).toMatch(new RegExp(`\\[${rule}\\] .* If this is intended, .*--allow ${rule}`));
    expect(await entrance.enter(allowed, runs)).toBe(PASS);
  });

  test.skipIf(wrong.lab)('the scenario can allow only what it has asked for itself', async () => {
    const edits: Edit[] = [...(wrong.edits ?? []), ['layers:', `allow: ['${rule}'], $&`]];
    const outcome = await entrance.enter(await openProject(root, { ...wrong, edits }), runs);

    expect(outcome).toMatch(row.isOfCaller ? message : /^pass$/);
  });
});

describe('allow', () => {
  const late: Program = { ...crashAt(9000), allow: ['idle-fault'] };
  const output = async (project: { folder: string }, line: string): Promise<string> => {
    const { out, err } = await run(line, { cwd: project.folder });
    return out + err;
  };

  test.each([...OF_SEEDS, 'runScenario of seeds', 'overSeeds', 'testProperty'] as const)(
    'holds in %s',
    async (name) => {
      expect(await ENTRANCES[name].enter(await openProject(root, late), 2)).toBe(PASS);
    },
  );

  test('is listed by a run, a sweep and a test', async () => {
    const project = await openProject(root, late);
    const stored = `report show ${await project.sweep('--count 2')}`;
    await ENTRANCES.overSeeds.enter(project, 1);

    for (const line of [`run ${project.words}`, stored])
      expect(await output(project, line)).toContain('allowed: idle-fault');
    const note = `${project.scenario.name}: allowed: idle-fault`;
    expect(process.emitWarning).toHaveBeenCalledWith(note, 'Faultlab');
  });

  test('is in the command that a report prints', async () => {
    const project = await openProject(root, { ...late, ...edited(['t.layers(env).', '']) });

    expect(await output(project, `run ${project.words} --json`)).toMatch(
      /"repro": ?"npx faultlab run [^"]* --allow idle-fault/,
    );
  });

  test('holds after --resume, which does not mix runs with other rules', async () => {
    const project = await openProject(root, late);
    const file = join(project.folder, await project.sweep('--count 4'));
    writeFileSync(file, `${readFileSync(file, 'utf8').split('\n').slice(0, 3).join('\n')}\n`);
    const resume = `sweep ${project.words} --count 4 --resume`;

    expect(await output(project, resume.replace('--allow idle-fault', ''))).toContain('--resume');
    expect(await project.command(resume)).toBe(PASS);
  });

  test('rejects an unknown name, and lists the nine', async () => {
    const problem = `unknown rule "idle"; choose from ${Object.keys(RULES).join(', ')}`;
    const project = await openProject(root, {});
    const printed = await output(project, `run ${project.words} --allow idle`);

    expect(Object.keys(RULES)).toHaveLength(9);
    expect(printed.replaceAll(/\s+/g, ' ')).toContain(problem);
    await expect(openProject(root, withField("allow: ['idle']"))).rejects.toThrow(problem);
    const options = { allow: ['idle'] } as never;
    await expect(testProperty(project.scenario, options)).rejects.toThrow(problem);
    await expect(withCluster('kv', options, put)).rejects.toThrow(problem);
  });

  test('a pass without any check says what was checked', async () => {
    const project = await openProject(root, edited(NO_MODEL, NO_RECORD));
    const checked = await openProject(root, {});
    const note = 'checked only that the clients finished and nothing threw';

    expect(await output(project, `run ${project.words}`)).toContain(note);
    expect(await output(project, `sweep ${project.words} --count 2`)).toContain(note);
    expect(await output(checked, `sweep ${checked.words} --count 2`)).not.toContain('checked only');
  });
});

type Call = () => unknown;

const put = (kv: KvService): Promise<unknown> => kv.client().put('k', 'v', 0);
const inCluster =
  (options: ClusterOptions, body = put): Call =>
  () =>
    withCluster('kv', options, body);
const crashAfter = (afterCalls: number): Call =>
  inCluster(
    { faults: [{ kind: 'crash', node: 'server', afterCalls, atMs: 0, untilMs: 5 }] },
    async (kv) => [await put(kv), await put(kv)],
  );
const crashingLeader =
  (afterMs: number): Call =>
  () =>
    withCluster('raft', {}, async (cluster) => {
      await cluster.sleep(afterMs);
      cluster.crash('leader');
    });
const checking =
  (history: Parameters<typeof faultlabMatchers.toBeLinearizable>[0]): Call =>
  () =>
    faultlabMatchers.toBeLinearizable(history as never, registerModel);
const withoutTime =
  (options: object): Call =>
  async () => {
    const { scenario } = await openProject(root, edited([OWN_FAULTS, '']));
    const clock = vi.spyOn(SearchBudget.prototype, 'cpuMs').mockReturnValue(Infinity);
    onTestFinished(() => clock.mockRestore());
    await testProperty(scenario, { quiet: true, regressions: false, ...options });
  };

/** The demands of the calls that take no scenario, and of those that only one call can have. */
const CALLS: readonly Row<Call>[] = [
  {
    topic: 'code',
    title: 'withCluster',
    message: /uses none of its exports; choose/,
    wrong: inCluster({ layers: { makeLock: () => undefined } }),
    right: inCluster({}),
  },
  {
    topic: 'invariant',
    title: 'withCluster',
    message: /none of your invariants was evaluated; /,
    wrong: inCluster({ invariants: [raftInvariant('terms', () => true)] }),
    right: inCluster({ invariants: [operationInvariant('any', () => true)] }),
  },
  {
    topic: 'situation',
    title: 'withCluster',
    message: /"odd" was observed in no run; add faults/,
    wrong: inCluster({ invariants: [sometimes(operationInvariant('odd', () => false))] }),
    right: inCluster({ invariants: [sometimes(operationInvariant('odd', () => true))] }),
  },
  {
    topic: 'fault',
    title: 'an option of withCluster',
    message: /had no effect; change its time/,
    wrong: inCluster({ crash: 'server@50s' }),
    right: inCluster({ crash: 'server@0s..5ms' }),
  },
  {
    topic: 'fault',
    title: 'a pasted fault of withCluster',
    message: /none of the faults .* had an effect; lengthen the body/,
    wrong: crashAfter(8),
    right: crashAfter(1),
  },
  {
    topic: 'role',
    title: 'withCluster',
    message: /"leader" never stood for a node; wait until/,
    wrong: crashingLeader(1),
    right: crashingLeader(2000),
  },
  {
    topic: 'history',
    title: 'toBeLinearizable',
    message: /in toBeLinearizable, .*could have contradicted the model/,
    wrong: checking([]),
    right: checking([
      { client: 0, call: 0, return: 1, input: { op: 'read' }, output: { value: null } } as never,
    ]),
  },
  {
    topic: 'budget',
    title: 'testProperty',
    message: /ended before any fault was tried\. Raise durationMs/,
    wrong: withoutTime({}),
    right: withoutTime({ runs: 1 }),
  },
];

test.each(CALLS)('$topic: $title', async ({ message, wrong, right }) => {
  expect(await inTest(wrong)).toMatch(message);
  expect(await inTest(right)).toBe(PASS);
});

test('withCluster and toBeLinearizable take allow', async () => {
  const empty = (): unknown =>
    faultlabMatchers.toBeLinearizable([], registerModel, { allow: ['no-result'] });

  expect(await inTest(inCluster({ crash: 'server@50s', allow: ['idle-fault'] }))).toBe(PASS);
  expect(await inTest(empty)).toBe(PASS);
});

test('options that are pasted from clustersFor pass, although some faults are idle', async () => {
  const drawn = await fc.sample(clustersFor('kv'), { seed: 5, numRuns: 12 });
  const outcomes = async (change: ClusterOptions): Promise<string[]> => {
    const all = [];
    for (const one of drawn)
      all.push(await inTest(inCluster({ ...structuredClone(one), ...change })));
    return all;
  };

  expect(new Set(await outcomes({}))).toEqual(new Set([PASS]));
  expect((await outcomes({ allow: [] })).join()).toContain('[idle-fault]');
});

test('a body of withCluster need not make any operation', async () => {
  const idle = (): Promise<void> => withCluster('kvraft', {}, (cluster) => cluster.sleep(500));

  expect(await inTest(idle)).toBe(PASS);
});

/** The fields in which two seeds of 0.21.0 reported their gaps, and that release's verdicts. */
const STORED: readonly (readonly [
  first: object,
  second: object,
  whole: boolean,
  shard: boolean,
])[] = [
  [{}, {}, false, false],
  [{ vacuity: 'idle' }, { vacuity: 'unreadable' }, true, true],
  [{ vacuity: 'idle' }, {}, false, false],
  [{ unmet: ['a', 'b'] }, { unmet: ['b'] }, true, false],
  [{ unmet: ['a'] }, { unmet: ['b'] }, false, false],
  [{ situations: { odd: 0 } }, { situations: { odd: 0 } }, true, false],
  [{ situations: { odd: 0 } }, { situations: { odd: 1 } }, false, false],
];

test.each(STORED)('stored: a sweep with %j and %j', async (first, second, whole, shard) => {
  const project = await openProject(root, {});
  const isVacuousAs = async (flags: string): Promise<boolean> => {
    const file = await project.sweep(flags);
    project.rewriteSeeds(file, (line, i) => ({
      ...line,
      demands: undefined,
      ...[first, second][i],
    }));
    return (await project.command(`report show ${file}`)) !== PASS;
  };

  expect(await isVacuousAs('--count 2')).toBe(whole);
  expect(await isVacuousAs('--count 4 --shard 1/2')).toBe(shard);
});

test('the tables have every topic', () => {
  const tested = new Set(['stored', ...[...PROGRAMS, ...CALLS].map(({ topic }) => topic)]);
  const topics = Object.values(RULES).flat();

  expect(topics.filter((topic) => !tested.has(topic))).toEqual([]);
});
