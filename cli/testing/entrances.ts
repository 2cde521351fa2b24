/** Runs one small program through each command, library call and page that can pass it. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { Rule } from '../../framework/definitions/define/rules.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { parseSeedRange } from '../../framework/definitions/define/seed-range.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { executeSpec } from '../../framework/loader/live/execute-spec.ts';
import { playedFixture } from '../../framework/loader/live/played-fixture.ts';
import { Fixture } from '../../framework/loader/load/node-fixture.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { userModules } from '../../scenarios/node-user-modules.ts';
import { runTest, type OpenTest } from '../../tools/grade/run-test.ts';
import {
  faultlabMatchers,
  overSeeds,
  runScenario,
  testProperty,
  testRegressions,
  type RunScenarioOptions,
} from '../../tools/testing/index.ts';
import { loadCode } from '../../tools/testing/code/node-loader.ts';
import { asWholeTest } from '../../tools/testing/test-runner/whole-test.ts';
import { run, type Outcome } from './built-command.ts';

/** The outcome of an entrance that has passed. Any other outcome is its message. */
export const PASS = 'pass';

export type Edit = readonly [from: string | RegExp, to: string];

/** The differences from a correct program, in which a client reads a register twice. */
export interface Program extends Partial<Pick<Plan, 'faults' | 'overrides'>> {
  readonly edits?: readonly Edit[];
  /** A built-in scenario that runs instead. */
  readonly lab?: string;
  readonly params?: Readonly<Record<string, number>>;
  /** The code under test, or false for the scenario's own. */
  readonly code?: string | false;
  readonly invariants?: string;
  /** The rules that the command or the test allows. */
  readonly allow?: readonly Rule[];
  /** Options that only the commands have. */
  readonly flags?: string;
}

const SERVER = `const makeServer = (env) => env.serve({
  read: () => (env.probe('read'), env.show({ count: 1 }), { value: null }),
  write() {},
});`;

const SCENARIO = `import { defineScenario, linearizable } from 'faultlab';
import { registerModel } from 'faultlab/porcupine-ts';
${SERVER}
export default defineScenario({
  name: 'NAME',
  description: 'reads a register twice',
  layers: { makeServer },
  checks: [linearizable(registerModel)],
  autoFaults: false,
  world: { faults: [{ id: 'nap', kind: 'delay', extraMs: [1, 1], atMs: 0, untilMs: 5 }] },
  setup(t) {
    t.addNode('server', (env) => t.layers(env).makeServer(env));
    t.addClient('client', async (env) => {
      const read = async () => {
        for (let reply; ; ) if ((reply = await env.call('server', 'read', null))) return reply;
      };
      for (const _ of [1, 2])
        await t.record(env, { op: 'read' }, read, (reply) => reply);
    });
  },
  async run(t) { await t.clientsDone(); },
});`;

const INVARIANTS = `import { operationInvariant, sometimes } from 'faultlab';
import { kvInvariant } from 'faultlab/kvsrv';
import { raftInvariant } from 'faultlab/raft';`;

const registry = new Registry(packs);

function allowWords({ allow = [] }: Program): string[] {
  return allow.map((rule) => `--allow ${rule}`);
}

/** The files of a program, in a folder of their own. */
class Project {
  readonly folder: string;
  /** The scenario and the options, as a command takes them. */
  readonly words: string;
  readonly scenario: Scenario;
  /** The same options, as the library takes them. */
  readonly options: RunScenarioOptions;
  private readonly program: Program;
  /** The outcome of each command so far. Several entrances start with the same one. */
  private readonly outcomes = new Map<string, Outcome>();
  private readonly code: NonNullable<Plan['code']>;

  constructor(
    folder: string,
    program: Program,
    code: NonNullable<Plan['code']>,
    { scenario, implementation }: Awaited<ReturnType<typeof loadCode>>,
  ) {
    const { lab, params, faults, flags, allow } = program;
    this.folder = folder;
    this.program = program;
    this.code = code;
    this.scenario = scenario;
    this.options = {
      ...(code.impl && { implementation }),
      ...(params && { params }),
      faults,
      allow,
    };
    this.words = [
      lab ?? 'scenario.js',
      code.impl && '--impl code.js',
      code.invariants && '--invariants invariants.js',
      faults && `--faults ${this.write('faults.json', faults)}`,
      ...Object.entries(params ?? {}).map(([name, value]) => `--set ${name}=${value}`),
      ...allowWords(program),
      flags,
    ]
      .filter(Boolean)
      .join(' ');
  }

  plan(seed: number): Plan {
    const plan = makePlan(this.scenario, String(seed), this.options);
    return { ...plan, overrides: this.program.overrides ?? plan.overrides, code: this.code };
  }

  /** Returns the arguments of `run`. Only a plan can have overrides. */
  single(): string {
    if (this.program.overrides === undefined) return this.words;
    return [this.write('plan.json', this.plan(1)), ...allowWords(this.program)].join(' ');
  }

  /** Runs the program, and returns the folder in which that run is saved. */
  async savedRun(): Promise<string> {
    await this.command(`run ${this.single()}`);
    const [runs, name] = [`.faultlab/${this.scenario.name}`, this.program.overrides ? 'plan' : '1'];
    // The folder of an experiment has a hash after its seed.
    const found = readdirSync(join(this.folder, runs)).find((one) => one.split('@')[0] === name);
    return `${runs}/${found}`;
  }

  /** Sweeps the program, and returns the file of that sweep. */
  async sweep(flags: string): Promise<string> {
    await this.command(`sweep ${this.words} ${flags}`);
    const shard = /--shard (\d)\/(\d)/.exec(flags);
    const file = shard ? `sweep-${shard[1]}-of-${shard[2]}.jsonl` : 'sweep.jsonl';
    return `.faultlab/${this.scenario.name}/${file}`;
  }

  rewriteSeeds(file: string, change: (line: object, i: number) => object): void {
    const path = join(this.folder, file);
    const lines = readFileSync(path, 'utf8').trim().split('\n');
    const seeds = lines.slice(1, -1).map((text, i) => change(JSON.parse(text) as object, i));
    const all = [lines[0], ...seeds.map((line) => JSON.stringify(line)), lines.at(-1), ''];
    writeFileSync(path, all.join('\n'));
  }

  /** Saves the first plan as a regression, and returns its folder. */
  regressions(): string {
    const expected = { verdict: 'violation', signature: 'an earlier failure' };
    mkdirSync(join(this.folder, 'regressions'), { recursive: true });
    this.write('regressions/saved.json', {
      format: 1,
      kind: 'regression',
      plan: this.plan(1),
      expected,
    });
    return join(this.folder, 'regressions');
  }

  /** Returns the output of a command that is vacuous, and throws if it ends in any other way. */
  async command(line: string): Promise<string> {
    if (!this.outcomes.has(line)) this.outcomes.set(line, await run(line, { cwd: this.folder }));
    const { code, out, err } = this.outcomes.get(line)!;
    if (code !== 0 && code !== 2) throw new Error(`${line} exited with ${code}:\n${out}${err}`);
    return code === 0 ? PASS : out.replaceAll(/\s+/g, ' ');
  }

  fixture(): Promise<Fixture> {
    const { scenarioFile = this.scenario.name, impl, invariants } = this.code;
    const spec = {
      scenario: scenarioFile,
      impl,
      invariants,
      allow: this.program.allow,
      overrides: { params: { ...this.options.params } },
    };
    return Fixture.open(registry, spec, userModules);
  }

  private write(name: string, value: unknown): string {
    writeFileSync(join(this.folder, name), JSON.stringify(value));
    return name;
  }
}

export async function openProject(root: string, program: Program): Promise<Project> {
  const { edits = [], lab, code = `export ${SERVER}`, invariants } = program;
  const folder = mkdtempSync(join(root, 'project-'));
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const source = edits.reduce((text, edit) => text.replace(...edit), SCENARIO);
  const files = {
    ...(lab === undefined && {
      scenarioFile: write('scenario.js', source.replace('NAME', basename(folder))),
    }),
    ...(code !== false && { impl: write('code.js', code) }),
    ...(invariants !== undefined && {
      invariants: [write('invariants.js', INVARIANTS + invariants)],
    }),
  };
  const loaded = await loadCode({ ...files, scenario: files.scenarioFile ?? lab! });
  return new Project(folder, program, files, loaded);
}

/** Makes library calls as a whole test, and returns its error if it is vacuous. */
export async function inTest(work: () => unknown): Promise<string> {
  try {
    await asWholeTest(async () => await work());
    return PASS;
  } catch (error) {
    const text = (error as Error).message.replaceAll(/\s+/g, ' ');
    if (!text.includes('vacuous')) throw error;
    return text;
  }
}

function outcomeOf({ verdict, reason }: RunResult): string {
  return verdict === 'vacuous' ? reason! : verdict;
}

function passingEach(project: Project, runs: number, from: 'seeds' | 'plans'): Promise<string> {
  const { scenario, options } = project;
  const { params: _a, faults: _b, ...code } = options;
  return inTest(async () => {
    for (let seed = 1; seed <= runs; seed++) {
      const done = await (from === 'seeds'
        ? runScenario(scenario, seed, options)
        : runScenario(scenario, project.plan(seed), code));
      const { pass, message } = await faultlabMatchers.toPass(done);
      if (!pass) throw new Error(message());
    }
  });
}

/** Runs the program as one of the tests of `suite` and `grade`. */
async function asGradedTest(project: Project, runs: number): Promise<string> {
  const fixture = await project.fixture();
  const opened: OpenTest = {
    options: {},
    info: fixture.info,
    run: (job) => fixture.run(job),
    async *results(seeds) {
      for (const seed of seeds)
        yield (await fixture.run({ from: { seed }, isTraced: false })).result;
    },
  };
  const test = { scenario: '', options: {}, workers: 1, isOfficial: false, onResult() {} };
  const range = parseSeedRange(`1..${runs}`);
  const { summary } = await runTest({ open: async () => opened }, { ...test, range });
  return summary.verdict === 'vacuous' ? summary.tooLow.join() : summary.verdict;
}

async function inPlayground(project: Project): Promise<string> {
  const watch = { planned() {}, monitor() {}, judging() {} };
  const code = playedFixture(await project.fixture(), () => watch, {
    isScenarioFile: true,
    code: {},
  });
  const spec = { scenario: project.scenario.name, seed: '1', plan: project.plan(1) };
  return outcomeOf((await executeSpec(registry, spec, 'verdict', async () => code)).report.result);
}

/** Returns the verdict of a saved run's page, whose reason is that of the saved run. */
async function onPage(project: Project): Promise<string> {
  const folder = await project.savedRun();
  const { out } = await run(`view ${folder} --json --no-source`, { cwd: project.folder });
  const saved = JSON.parse(
    readFileSync(join(project.folder, folder, 'result.json'), 'utf8'),
  ) as RunResult;
  return outcomeOf({ ...saved, verdict: (JSON.parse(out) as RunResult).verdict });
}

interface Entrance {
  /** The runs that the entrance judges together. */
  readonly judges: 'one run' | 'a part' | 'a whole set' | 'a regression';
  /** @param runs the number of runs, if the entrance makes several */
  enter(project: Project, runs: number): Promise<string>;
}

const entrance = (judges: Entrance['judges'], enter: Entrance['enter']): Entrance => ({
  judges,
  enter,
});

export type EntranceName =
  | 'run'
  | 'replay'
  | 'view'
  | 'the playground'
  | 'a searched seed'
  | 'a shard'
  | 'sweep'
  | 'a searched sweep'
  | 'merged shards'
  | 'a stored sweep'
  | 'suite and grade'
  | 'runScenario of seeds'
  | 'runScenario of plans'
  | 'overSeeds'
  | 'testProperty'
  | 'run regressions'
  | 'testRegressions';

/** The entrances that open a saved run or sweep directly follow the one that has saved it. */
export const ENTRANCES: Readonly<Record<EntranceName, Entrance>> = {
  run: entrance('one run', (p) => p.command(`run ${p.single()}`)),
  replay: entrance('one run', async (p) => await p.command(`replay ${await p.savedRun()}`)),
  view: entrance('one run', onPage),
  'the playground': entrance('one run', inPlayground),
  'a searched seed': entrance('one run', (p) => p.command(`run ${p.words} --faults auto`)),
  'a shard': entrance('a part', (p, n) =>
    p.command(`sweep ${p.words} --count ${2 * n} --shard 1/2`),
  ),
  sweep: entrance('a whole set', (p, n) => p.command(`sweep ${p.words} --count ${n}`)),
  'a stored sweep': entrance(
    'a whole set',
    async (p, n) => await p.command(`report show ${await p.sweep(`--count ${n}`)}`),
  ),
  'a searched sweep': entrance('a whole set', (p) =>
    p.command(`sweep ${p.words} --faults auto --count 1`),
  ),
  'merged shards': entrance('a whole set', async (p, n) => {
    const files = [
      await p.sweep(`--count ${n} --shard 1/2`),
      await p.sweep(`--count ${n} --shard 2/2`),
    ];
    return await p.command(`report merge ${files.join(' ')} --out merged`);
  }),
  'suite and grade': entrance('a whole set', asGradedTest),
  'runScenario of seeds': entrance('a whole set', (p, n) => passingEach(p, n, 'seeds')),
  'runScenario of plans': entrance('a whole set', (p, n) => passingEach(p, n, 'plans')),
  overSeeds: entrance('a whole set', (p, seeds) =>
    inTest(() => overSeeds(p.scenario, { ...p.options, seeds })),
  ),
  testProperty: entrance('a whole set', (p) =>
    inTest(() =>
      testProperty(p.scenario, { ...p.options, runs: 20, quiet: true, regressions: false }),
    ),
  ),
  'run regressions': entrance('a regression', (p) =>
    p.command(`run ${p.regressions()} --nearby 0`),
  ),
  testRegressions: entrance('a regression', (p) =>
    inTest(() => testRegressions(p.regressions(), { nearby: 0 })),
  ),
};
