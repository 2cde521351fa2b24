import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packs } from '../../scenarios/catalogue.ts';
import { parseTrace } from '../../framework/definitions/files/trace-file.ts';
import { VERSION } from '../../framework/common/version.ts';
import { run, start, type Outcome, type StartOptions } from '../testing/built-command.ts';
import { jsonLines, type Json } from '../testing/json-lines.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-e2e-');

/** Runs the built command in a new folder, unless a folder is given. */
function faultlab(
  line: string,
  { cwd = mkdtempSync(join(folder, 'run-')), ...rest }: Partial<StartOptions> = {},
): Promise<Outcome> {
  return run(line, { cwd, ...rest });
}

describe('help', () => {
  test('describes ten commands, names the others, and exits with 0', async () => {
    const { code, out } = await faultlab('--help');

    expect(code).toBe(0);
    const commands = [...out.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name);
    expect(commands.join(' ')).toBe('run sweep replay shrink view check init test grade play');
    expect(out).toMatch(/^More commands: diff, [^]*\sdoctor, /m);
    expect(out).not.toContain('specimen');
    for (const line of out.split('\n')) expect(line.length).toBeLessThanOrEqual(100);
  });

  test("of a lab gives each of an experiment's parameters one default", async () => {
    const short = (await faultlab('run mapreduce --help')).out.replaceAll(/\s+/g, ' ');
    expect(short).toMatch(/w0, w1.* files=140 .* mapMs=500 [^=]*adapts it to --time and --input/);
    expect(short).not.toMatch(/chaosMs=|in an experiment: /);
    expect((await faultlab('run mapreduce --help-all')).out).toMatch(/files=24 [^]*chaosMs=/);
  });

  test('describes the common options, and all of them with --help-all', async () => {
    const described = (help: string): string[] => help.match(/(?<=^ {2})--[a-z-]+/gm)!;
    const short = (await faultlab('replay --help')).out;
    const all = described((await faultlab('replay --help-all')).out);

    expect(described(short).length).toBeLessThanOrEqual(10);
    expect(described(short)).toEqual(expect.arrayContaining(['--field', '--function']));
    expect(all).toContain('--perfetto');
    for (const option of all) expect(short).toContain(option);
  });

  test.each(['run', 'sweep', 'replay', 'shrink', 'verify'])(
    'of %s lists the shared options',
    async (command) => {
      const { code, out } = await faultlab(`${command} --help`);

      expect(code).toBe(0);
      for (const option of [
        '--set',
        '--profile',
        '--disk',
        '--hardware',
        '--faults',
        '--impl',
        '--bug',
      ]) {
        expect(out).toContain(option);
      }
    },
  );

  test('the version', async () => {
    expect(await faultlab('--version')).toEqual({ code: 0, out: `${VERSION}\n`, err: '' });
  });
});

describe('metrics and exports', () => {
  test('run --metrics prints tables, or a second line of JSON, and keeps a file', async () => {
    const cwd = mkdtempSync(join(folder, 'metrics-'));
    const kept = join(cwd, '.faultlab/kv/chaos/3/metrics.json');
    const [result, metrics] = jsonLines(
      await faultlab('run kv/chaos --seed 3 --metrics --json', { cwd }),
    );
    expect(result).toMatchObject({ latency: { get: { count: expect.any(Number) } } });
    expect(metrics).toMatchObject({ format: 1, kind: 'metrics', digest: result?.['digest'] });
    expect(JSON.parse(readFileSync(kept, 'utf8'))).toEqual(metrics);

    const { code, out } = await faultlab('run kv/chaos --seed 3', { cwd });
    expect([code, existsSync(kept)]).toEqual([0, false]);
    expect(out).toMatch(/^ {2}service .* p50 [\d.]+ ms/m);
    expect(out).not.toContain('Metrics');
    const again = await faultlab('replay .faultlab/latest --metrics', { cwd });
    expect(again.out).not.toContain('call p50/p99/max');
    expect(again.out).toMatch(/^Metrics over [^]*^operation, ms +count +p50/m);
    const tables = again.out.slice(again.out.indexOf('\ncounters\n'));
    expect(tables).toContain('the history is linearizable');
    for (const line of tables.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
  });

  test('replay exports files for other tools and prints their names', async () => {
    const cwd = mkdtempSync(join(folder, 'export-'));
    const line = 'replay kv/chaos --seed 3 --perfetto p.json --shiviz s.log --json';
    expect(jsonLines(await faultlab(line, { cwd }))).toEqual([
      { format: 1, kind: 'perfetto', file: 'p.json' },
      { format: 1, kind: 'shiviz', file: 's.log' },
    ]);
    expect(readdirSync(cwd).toSorted()).toEqual(['p.json', 's.log']);
    const { traceEvents } = JSON.parse(readFileSync(join(cwd, 'p.json'), 'utf8')) as {
      traceEvents: readonly object[];
    };
    expect(traceEvents.length).toBeGreaterThan(1000);
    const [expression = ''] = readFileSync(join(cwd, 's.log'), 'utf8').split('\n');
    expect((await faultlab('replay --help')).out).toContain(expression);
  });

  test.each([
    ['--perfetto .', /^faultlab: \.: is a folder; give a file name$/m],
    ['--perfetto a --shiviz a', /--perfetto and --shiviz both name a; use different files/],
    ['--perfetto a --why 3', /--why cannot be combined with an export/],
    ['--metrics --until 3', /--until cannot be combined with --metrics/],
  ])('%s is rejected', async (flags, message) => {
    const cwd = mkdtempSync(join(folder, 'refused-'));
    const { code, err } = await faultlab(`replay kv/chaos ${flags}`, { cwd });
    expect(code).toBe(64);
    expect(err).toMatch(message);
    expect(readdirSync(cwd)).toEqual([]);
  });
});

describe('list', () => {
  const scenarios = packs.flatMap((pack) => pack.scenarios);

  test('as text: each scenario, with its official test', async () => {
    const { code, out } = await faultlab('list --all');

    expect(code).toBe(0);
    for (const { name, test: own } of scenarios) expect(out).toContain(own ?? name);
    // A long name gets its own line, so that the description has room.
    expect(out).toMatch(/^ {2}mapreduce\/map-parallelism\n {28}two workers .*map tasks/m);
  });

  test('prints one line per system by default', async () => {
    const { out } = await faultlab('list');

    expect(out).toMatch(/^kv, lock +\d+ +\d+ {2}Lab 2: /m);
    expect(out.split('\n').length).toBeLessThan(packs.length + 6);
  });

  test.each([
    ['raft', /^raft\//],
    ['two-phase-commit', /^2pc\//],
    ['chaos-5', /chaos-5/],
    ['*/chaos', /\/chaos$/],
    ['testwc', /^mapreduce\/wc$/],
  ])('filters scenarios by %s', async (filter, expected) => {
    const rows = jsonLines(await faultlab(`list ${filter} --json`));
    const names = scenarios.map(({ name }) => name).filter((name) => expected.test(name));

    expect(rows.map((row) => row['scenario'])).toEqual(names);
  });

  test('as JSON: one line each', async () => {
    const rows = jsonLines(await faultlab('list --json'));

    expect(rows.map((row) => row['scenario'])).toEqual(scenarios.map(({ name }) => name));
    expect(rows.find((row) => row['lab'] === 1)).toMatchObject({
      format: 1,
      scenario: 'mapreduce/wc',
      lab: 1,
      test: 'TestWc',
      description: expect.any(String),
    });
  });

  test('with params and their defaults; with profiles', async () => {
    expect((await faultlab('list --lab 2 --params')).out).toMatch(
      /--set clients=5 +number of clients/,
    );
    expect((await faultlab('list --profiles')).out).toMatch(
      /^network +lab-unreliable +\S[^]*^disk +torn +\S[^]*^hardware +server +\S/m,
    );
    expect((await faultlab('list --lab 2')).out).toContain('kv/chaos');
  });
});

describe('run', () => {
  test('--json includes all result fields', async () => {
    const [result, ...rest] = jsonLines(await faultlab('run kv/unreliable-net --seed 3 --json'));

    expect(rest).toEqual([]);
    expect(result).toMatchObject({
      format: 1,
      scenario: 'kv/unreliable-net',
      seed: '3',
      verdict: 'pass',
      digest: expect.stringMatching(/^[0-9a-f]{16}$/),
      events: expect.any(Number),
      simMs: expect.any(Number),
      wallMs: expect.any(Number),
      operations: expect.any(Number),
      sent: expect.any(Number),
      calls: expect.any(Number),
      bytes: expect.any(Number),
      repro: expect.stringMatching(/^npx faultlab run kv\/unreliable-net --seed 3 /),
    });
  });

  test('a failure prints its reason, timeline and folder; exit 1', async () => {
    const { code, out } = await faultlab('run kv/unreliable-net --bug KV1 --seed 4');

    expect(code).toBe(1);
    expect(out).toMatch(/^VIOLATION {2}kv\/unreliable-net {2}seed 4 {2}digest \w{16}\n/);
    expect(out).toContain('failed check: "each put is applied exactly once"');
    expect(out).toMatch(/^ +time +event +node +what happened.*\n +[\d.]+ +\d+ /m);
    expect(out).toContain('npx faultlab view .faultlab/kv/unreliable-net/4');
  });

  test('a failure as JSON has signature, reason and event', async () => {
    const outcome = await faultlab('run kv/unreliable-net --bug KV1 --seed 4 --json');

    expect(outcome.code).toBe(1);
    expect(jsonLines(outcome)[0]).toMatchObject({
      verdict: 'violation',
      class: 'safety',
      check: 'a put happens once',
      signature: expect.stringContaining('a put happens once: '),
      reason: expect.any(String),
      event: expect.any(Number),
    });
  });

  test('accepts an official test name and every option', async () => {
    const choices = '--set clients=2 --set forMs=50 --profile lan --disk torn --hardware server';
    const [result] = jsonLines(await faultlab(`run TestPutConcurrentReliable ${choices} --json`));

    expect(result).toMatchObject({ scenario: 'kv/put-concurrent-reliable', verdict: 'pass' });
    expect(result?.['repro']).toContain(`run TestPutConcurrentReliable --seed 1 ${choices}`);
    expect(result?.['operations']).toBeLessThan(400);
  });

  test('a random seed is printed, and gives the same run again', async () => {
    const [first] = jsonLines(await faultlab('run kv/reliable-put --seed random --json'));
    const [again] = jsonLines(
      await faultlab(`run kv/reliable-put --seed ${String(first?.['seed'])} --json`),
    );

    expect(first?.['seed']).toMatch(/^[0-9a-f]{8}$/);
    expect(again?.['digest']).toBe(first?.['digest']);
  });

  test('colours are omitted when they are turned off', async () => {
    const env = { FORCE_COLOR: '1', NO_COLOR: '' };
    const wanted = await start('run lock/basic', { cwd: folder, env }).done;
    const unwanted = await start('run lock/basic', { cwd: folder }).done;

    expect(wanted.out).toContain('\u001b[32m');
    expect(unwanted.out).not.toContain('\u001b');
  });
});

test('a fault without effect makes a run vacuous, and its replay names it too', async () => {
  const cwd = mkdtempSync(join(folder, 'home-'));
  const node = { label: 'zone', is: 'nowhere' };
  const faults = [{ id: 'typo', kind: 'crash', atMs: 10, untilMs: 20, node }];
  writeFileSync(join(cwd, 'faults.json'), JSON.stringify(faults));
  const { code, out } = await faultlab('run kv/chaos --faults faults.json', { cwd });
  const replayed = await faultlab('replay .faultlab/latest --until 0', { cwd });

  expect(code).toBe(2);
  expect(out).toContain('1 of 1 faults had no effect: typo');
  expect(replayed.out).toContain('1 of 1 faults had no effect: typo');
  expect(replayed.out).not.toContain('has changed');
});

describe('the files of a saved run', () => {
  test('include the result, plan, history and trace, and replay to the same run', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    const [result] = jsonLines(await faultlab('run kv/chaos --seed 12 --json', { cwd }));
    const kept = join(cwd, '.faultlab', 'kv', 'chaos', '12');
    const read = (name: string): string => readFileSync(join(kept, name), 'utf8');
    const header = (name: string): unknown => JSON.parse(read(name).split('\n')[0] ?? '');

    expect(readdirSync(kept).toSorted()).toEqual([
      'history.jsonl',
      'plan.json',
      'result.json',
      'trace.ndjson',
    ]);
    expect(JSON.parse(read('result.json'))).toMatchObject({ digest: result?.['digest'] });
    expect(JSON.parse(read('plan.json'))).toMatchObject({ format: 1, kind: 'plan', seed: '12' });
    expect(header('history.jsonl')).toMatchObject({ format: 1, kind: 'history', seed: '12' });
    expect(header('trace.ndjson')).toMatchObject({ format: 1, kind: 'trace', seed: '12' });
    expect(realpathSync(join(cwd, '.faultlab', 'latest'))).toBe(realpathSync(kept));

    for (const what of ['.faultlab/latest', '.faultlab/kv/chaos/12/plan.json']) {
      const { code, out } = await faultlab(`replay ${what} --until 1`, { cwd });
      expect(code).toBe(0);
      expect(out).toContain(`digest ${String(result?.['digest'])}`);
      expect(out).not.toContain('the code has changed');
    }
    expect((await faultlab('check .faultlab/kv/chaos/12/history.jsonl', { cwd })).code).toBe(0);
  });

  test('the plan has the nodes that were selected, and repeats the run', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    const holder = { kind: 'pause', node: { select: 'holder' } };
    const faults = [100, 300, 500].map((atMs) => ({
      ...holder,
      id: `at ${atMs}`,
      atMs,
      untilMs: atMs + 50,
    }));
    writeFileSync(join(cwd, 'faults.json'), JSON.stringify(faults));
    const { code } = await faultlab('run lock/chaos --seed 3 --faults faults.json', { cwd });
    const file = join(cwd, '.faultlab', 'lock', 'chaos', '3', 'plan.json');
    const plan = JSON.parse(readFileSync(file, 'utf8')) as { faults: { node: string[] }[] };

    expect(plan.faults.map(({ node }) => Array.isArray(node))).toEqual([true, true, true]);
    expect(plan.faults.flatMap(({ node }) => node)).not.toEqual([]);
    expect(await faultlab(`replay ${file} --until 0`, { cwd })).toMatchObject({ code, err: '' });
  });

  test('an edited plan is a different run, not nondeterminism', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    await faultlab('run kv/chaos --seed 12', { cwd });
    const kept = join(cwd, '.faultlab', 'kv', 'chaos', '12');
    const replay = (): Promise<Outcome> => faultlab(`replay ${kept} --until 0`, { cwd });
    const edit = (name: string, from: RegExp, to: string): void => {
      const text = readFileSync(join(kept, name), 'utf8');
      writeFileSync(join(kept, name), text.replace(from, to));
    };

    edit('result.json', /"digest": "\w+"/, '"digest": "0123456789abcdef"');
    expect(await replay()).toMatchObject({ code: 3, err: expect.stringContaining('nondeterm') });
    edit('plan.json', /"streamSeed": "12"/, '"streamSeed": "13"');
    expect(await replay()).toMatchObject({ code: 0, err: '' });
    writeFileSync(join(kept, 'result.json'), '{"digest": ');
    const broken = await replay();
    expect(broken).toMatchObject({ code: 64, out: '' });
    expect(broken.err).toMatch(/result\.json: expected JSON/);
  });

  test('the trace level changes what is saved, but not the run', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    const kept = join(cwd, '.faultlab', 'kv', 'chaos', '5');
    const digests: unknown[] = [];
    const kinds: string[][] = [];
    for (const level of ['full', 'summary', 'off']) {
      const outcome = await faultlab(`run kv/chaos --seed 5 --json --trace ${level}`, { cwd });
      digests.push(jsonLines(outcome)[0]?.['digest']);
      const file = join(kept, 'trace.ndjson');
      if (!existsSync(file)) continue;
      const { header, records } = parseTrace(readFileSync(file, 'utf8'), file);
      expect(header.level).toBe(level);
      kinds.push([...new Set(records.map(({ kind }) => kind))]);
    }

    expect(new Set(digests).size).toBe(1);
    // With `--trace off`, the trace of the previous run is removed too.
    expect(kinds).toHaveLength(2);
    expect(kinds[0]).toEqual(expect.arrayContaining(['message', 'save', 'invocation']));
    expect(kinds[1]).toContain('invocation');
    expect(kinds[1]).not.toContain('message');
  });

  test('a stored failure fails again, with the code it was found with', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    await faultlab('run lock/nested --bug LK7', { cwd });
    const { code, out } = await faultlab('replay .faultlab/lock/nested/1 --until 0', { cwd });

    expect(code).toBe(1);
    expect(out).toMatch(/VIOLATION {2}lock\/nested {2}seed 1 [^]*"every client finishes"/);
  });
});

describe('replay', () => {
  test('prints the trace, its parts, and the causes of an event', async () => {
    const all = await faultlab('replay kv/reliable-put');
    const part = await faultlab('replay kv/reliable-put --node server --from 1 --until 4');
    const why = await faultlab('replay kv/reliable-put --why 9');

    expect(all.out).toMatch(/^kv\/reliable-put {2}seed 1 /);
    expect(all.out).toMatch(/\| <- c0 put #0 key=k/);
    expect(part.out.split('\n').length).toBeLessThan(all.out.split('\n').length);
    const numbers = [...why.out.matchAll(/^ +(\d+) +\d+\.\d{3} /gm)].map(([, n]) => Number(n));
    expect(numbers.at(-1)).toBe(9);
    expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
  });

  test('fits the terminal width, and ends with the state of the nodes', async () => {
    const cwd = mkdtempSync(join(folder, 'home-'));
    const cut = { id: 'cut', kind: 'partition', atMs: 100, groups: [['server'], ['c0', 'c1']] };
    writeFileSync(join(cwd, 'faults.json'), JSON.stringify([cut]));
    const page = async (width: string): Promise<string[]> => {
      const env = { COLUMNS: width };
      const line = 'replay kv/chaos --faults faults.json --set clients=5 --until 500';
      const { out } = await faultlab(line, { cwd, env });
      const lines = out.split('\n');
      return lines.slice(
        1,
        lines.findIndex((line) => line.startsWith('pass')),
      );
    };
    const [narrow, wide] = await Promise.all([page('80'), page('160')]);

    expect(narrow[0]).toMatch(/^event +ms +node +what$/);
    expect(wide[0]).toMatch(/^event +ms +c0 +c1 +c2 +c3 +c4 +server$/);
    for (const line of narrow) expect(line.length).toBeLessThanOrEqual(80);
    for (const line of wide) expect(line.length).toBeLessThanOrEqual(160);
    for (const lines of [narrow, wide]) {
      const text = lines.join('\n');
      expect(text).toMatch(/-- cut: partition server \| c0 c1 -+$/m);
      expect(text).toMatch(/Node state at 500\.000 ms\n {2}active fault: cut: partition/);
      expect(text).toMatch(/^ {2}server +up, incarnation 1\n +files kv\/k\d/m);
    }
  });

  test('shows topics, nodes and single events', async () => {
    const shown = (rest: string): Promise<string> =>
      faultlab(`replay kv/reliable-put ${rest}`).then(({ out }) => out);
    const [topic, nodes, event] = await Promise.all([
      shown('--topic client,disk'),
      shown('--node server --node c0 --lines'),
      shown('--event 4..5'),
    ]);

    expect(topic).toContain('disk kv/k');
    expect(topic).not.toContain('->');
    expect(nodes).toMatch(/server#1 +<- c0 put #0/);
    expect(event).toMatch(/caused by event 2\n +{"key":"k","value":"6.5840","version":0}/);
    expect(event).not.toContain('get #1');
  });

  test('as JSON: one line per event', async () => {
    const records = jsonLines(await faultlab('replay kv/reliable-put --all --json'));

    expect(records.length).toBeGreaterThan(14);
    for (const record of records) {
      expect(record).toMatchObject({
        event: expect.any(Number),
        cause: expect.any(Number),
        timeUs: expect.any(Number),
        kind: expect.any(String),
      });
    }
  });
});

describe('sweep', () => {
  test('as JSON: one line per seed, then the summary', async () => {
    const outcome = await faultlab('sweep kv/chaos --seeds v1/3..7 --json');
    const lines = jsonLines(outcome);
    const { summary } = lines.at(-1) as { summary: Json };

    expect(outcome.code).toBe(0);
    expect(lines.slice(0, -1).map((line) => line['seed'])).toEqual(
      [3, 4, 5, 6, 7].map((n) => `v1/${n}`),
    );
    expect(summary).toMatchObject({
      format: 1,
      scenario: 'kv/chaos',
      seeds: 5,
      verdict: 'pass',
      failures: 0,
      exitCode: 0,
      isInterrupted: false,
      digest: expect.stringMatching(/^[0-9a-f]{16}$/),
    });
  });

  test('as text: activity, probes, and failures grouped by kind', async () => {
    const { code, out } = await faultlab(
      'sweep --metrics lock/many-clients-reliable --bug LK5 --count 3',
    );

    expect(code).toBe(1);
    expect(out).toMatch(/3 of 3 seeds failed/);
    expect(out).toMatch(/a typical seed had \d+ operations/);
    expect(out).toMatch(/probes +1 of 1 reached/);
    expect(out).toMatch(/of 3 seeds failed in this way/);
    expect(out).toContain('.faultlab/lock/many-clients-reliable/');
  });

  test('with two scenarios, the worst result sets the exit code', async () => {
    const { code, out } = await faultlab('sweep kv/reliable-put lock/nested --bug LK7 --count 2');

    expect(code).toBe(1);
    expect(out).toMatch(/^pass {2}kv\/reliable-put[^]*^VIOLATION {2}lock\/nested/m);
  });

  test('a sweep that never reaches a required probe is vacuous: exit 2', async () => {
    const { code, out } = await faultlab(
      'sweep kv/unreliable-net --profile lab-reliable --count 3',
    );

    expect(code).toBe(2);
    expect(out).toMatch(/^vacuous/);
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      '"a put answered ErrMaybe" happened in no run, but should within 2 seeds',
    );
  });

  test('--duration runs as many seeds as fit', async () => {
    const { code, out } = await faultlab('sweep lock/basic --duration 200ms');

    expect(code).toBe(0);
    expect(Number(/(\d+) seeds?/.exec(out)?.[1])).toBeGreaterThan(0);
  });

  test('a scenario that measures memory runs only once', async () => {
    // Use 500 clerks. The heap size varies randomly by tens of kB, which would hide the memory that
    // 50 clerks use.
    const { out } = await faultlab('sweep kv/memory-many-clerks --set clerks=500 --count 9');

    expect(out).toMatch(/ 1 seed {2}digest /);
  });
});

describe('verify', () => {
  // Even a short chaos run uses all components of its lab. Lab 5 includes Raft and the key/value
  // servers.
  test.each([
    ['mapreduce/chaos-shared', '--set chaosMs=1000 --set files=8'],
    ['kv/chaos', '--set chaosMs=500 --set operations=10'],
    ['shardkv/chaos-3', '--set chaosMs=1000 --set operations=30'],
  ])(
    '%s is identical in a worker, after another seed and on the main thread',
    async (name, set) => {
      const outcome = await faultlab(`verify ${name} ${set} --seed 5 --json`);
      const [line] = jsonLines(outcome);
      const digests = line?.['digests'] as { way: string; digest: string }[];

      expect(outcome.code).toBe(0);
      expect(line).toMatchObject({ format: 1, scenario: name, seed: '5', verdict: 'pass' });
      const ways = digests.map(({ way }) => way).join('; ');
      expect(ways).toMatch(/worker.*after another seed.*without a trace.*main thread/);
      expect(new Set(digests.map(({ digest }) => digest)).size).toBe(1);
    },
  );

  test('works with user code', async () => {
    const { code, out } = await faultlab(`verify examples/counter.scenario.ts`);

    expect(code).toBe(0);
    expect(out).toMatch(/^pass {2}counter\/exactly-once/);
  });
});

describe('seed options', () => {
  const seedsOf = async (line: string): Promise<unknown[]> =>
    jsonLines(await faultlab(`${line} --json`)).flatMap((row) => row['seed'] ?? []);

  test.each([
    ['run kv/chaos --seeds 2..4', ['2', '3', '4']],
    ['run kv/chaos --count 2', ['1', '2']],
    ['sweep kv/chaos --seed 3', ['3']],
    ['explore raft/quiet --messages 1 --count 2', ['1', '2']],
    ['shrink lock/chaos --bug LK1 --seeds 5..9 --max-runs 1', ['5']],
  ])('%s', async (line, seeds) => {
    expect(await seedsOf(line)).toEqual(seeds);
  });

  test.each(['run', 'sweep', 'shrink'])('%s rejects --seed with --count', async (command) => {
    const { code, err } = await faultlab(`${command} kv/chaos --seed 1 --count 2`);

    expect(code).toBe(64);
    expect(err).toMatch(/--seed.* cannot be .*--count/);
  });
});

describe('bugs', () => {
  test('list filters by system', async () => {
    const rows = jsonLines(await faultlab('bugs list raft --json'));

    expect(new Set(rows.map((row) => row['lab']))).toEqual(new Set([3]));
  });

  const ids = packs.flatMap((pack) => pack.bugs.map(({ id }) => id));

  test('list', async () => {
    const text = await faultlab('bugs list');
    const rows = jsonLines(await faultlab('bugs list --json'));

    for (const id of ids) expect(text.out).toMatch(new RegExp(`^  ${id} `, 'm'));
    expect(rows.map((row) => row['specimen'])).toEqual(ids);
  });

  test('show prints the guarantee, the explanation and how to trigger the bug', async () => {
    const { code, out } = await faultlab('bugs show kv7');
    const [row] = jsonLines(await faultlab('bugs show KV7 --json'));

    expect(code).toBe(0);
    expect(out).toMatch(/^KV7 {2}/);
    expect(out).toContain('  npx faultlab sweep kv/chaos --bug KV7');
    expect(row).toMatchObject({ lab: 2, seam: 'contract', scenarios: expect.any(Array) });
  });
});
