/** Measures the course's own tests on a Go solution, next to a baseline. */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { packageFile } from '../harness/files/node-package-file.ts';
import { median, withTempFolder } from './measure.ts';
import type { Cell, Table } from './table.ts';

/** A `faultlab` command, and the environment variables that it gets. */
interface Contender {
  readonly main: string;
  readonly variables?: NodeJS.ProcessEnv;
}

interface Measurement {
  readonly stdout: string;
  /** The user and system time of the command and of all processes that it has waited for. */
  readonly cpuSeconds: number;
}

/** The fields of a line of `faultlab test --json` that are used here. */
interface TestLine {
  readonly test: { readonly folder: string; readonly name: string };
  readonly status: string;
  readonly runs: readonly { readonly virtualMs?: number; readonly digest?: string }[];
}

const ROUNDS = 3;
const SHORT_TEST = ['--run', '^TestInitialElection'];
/** One short test of each package, to fill Go's build cache. */
const WARM_UP = ['--run', '^Test(Wc|ReliablePut|InitialElection.A|Basic4A|InitQuery5A)$'];
const FAIL_LINE = /^FAIL /m;

/**
 * Runs `faultlab test`. Only a shell can report the CPU time of a process's descendants.
 * @param until interrupts the command as soon as its output matches
 */
async function measure(
  { main, variables }: Contender,
  cwd: string,
  args: readonly string[],
  until?: RegExp,
): Promise<Measurement> {
  const env = { ...process.env, ...variables, NO_COLOR: '1' };
  const script = [
    '-c',
    'trap : INT; "$@"; times >&2',
    'sh',
    process.execPath,
    main,
    'test',
    ...args,
  ];
  const shell = spawn('sh', script, { cwd, env, detached: until !== undefined });
  let stdout = '';
  shell.stdout.on('data', (chunk) => {
    const hadMatched = until?.test(stdout);
    stdout += String(chunk);
    if (hadMatched === false && until!.test(stdout)) process.kill(-shell.pid!, 'SIGINT');
  });
  const [stderr] = await Promise.all([text(shell.stderr), once(shell, 'close')]);
  if (!(until ?? /./).test(stdout)) throw new Error(`unexpected output:\n${stdout}${stderr}`);
  const times = [
    ...stderr
      .trim()
      .split('\n')
      .at(-1)!
      .matchAll(/(\d+)m([\d.]+)s/g),
  ];
  return {
    stdout,
    cpuSeconds: times.reduce((sum, [, m, s]) => sum + 60 * Number(m) + Number(s), 0),
  };
}

/** Returns a function that breaks one line of Raft, in a new way each time. */
function raftBreaker(root: string): () => void {
  const file = join(root, 'raft1/raft.go');
  const source = readFileSync(file, 'utf8');
  const getState = /^func .* GetState\(\).*\{/m;
  if (!getState.test(source)) throw new Error(`${file} has no method GetState`);
  return () =>
    writeFileSync(
      file,
      source.replace(getState, `$& if true { return ${randomInt(2 ** 30)}, false };`),
    );
}

/** Measures the contenders alternately, and returns the median of each. A first round warms up. */
async function medians(
  contenders: readonly Contender[],
  step: (contender: Contender) => Promise<Measurement>,
): Promise<number[]> {
  const samples = contenders.map((): number[] => []);
  for (let round = 0; round <= ROUNDS; round++) {
    for (const [i, one] of contenders.entries()) samples[i]!.push((await step(one)).cpuSeconds);
  }
  return samples.map((seconds) => median(seconds.slice(1)));
}

function rowOf(name: string, [baseline, current]: readonly number[]): Cell[] {
  return [name, baseline, current, baseline! / current!];
}

/** Describes the results of the tests, and how they differ from those of the baseline. */
function comparison(measurements: readonly Measurement[]): string[] {
  const [before = [], now = []] = measurements.map(({ stdout }) =>
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as TestLine),
  );
  const differing = (of: (line: TestLine | undefined) => unknown): string =>
    now
      .filter((line, i) => of(line) !== of(before[i]))
      .map(({ test }) => `${test.folder}/${test.name}`)
      .join(', ') || 'none';
  const simulatedMs = now.reduce((sum, { runs }) => sum + (runs[0]?.virtualMs ?? 0), 0);
  const passed = now.filter(({ status }) => status === 'passed').length;
  return [
    `${passed} of ${now.length} tests pass, in ${Math.round(simulatedMs / 1000)} s simulated.`,
    `Tests with another verdict than in the baseline: ${differing((line) => line?.status)}`,
    `Tests with another digest: ${differing((line) => line?.runs[0]?.digest)}`,
  ];
}

/**
 * @param folder a solution of 2025 or later, with the course's test files
 * @param labs the labs or parts of the last row. Default: all
 * @param options `baseline` is the file `dist/cli/main.js` of another version. By default, the
 *   baseline is this version without its caches for gob
 */
export async function run(
  folder: string,
  labs: readonly string[],
  { baseline }: { readonly baseline?: string },
): Promise<Table[]> {
  const root = existsSync(join(folder, 'src')) ? join(folder, 'src') : folder;
  const current: Contender = { main: packageFile('dist/cli/main.js') };
  const contenders = [
    baseline === undefined
      ? { ...current, variables: { FAULTLAB_NO_GOB_CACHE: '1' } }
      : { main: resolve(baseline) },
    current,
  ];
  return await withTempFolder(async (cwd) => {
    const copy = (name: string): string => {
      cpSync(root, join(cwd, name), { recursive: true });
      return join(cwd, name);
    };
    const edited = copy('edited');
    for (const one of contenders) await measure(one, cwd, [edited, ...WARM_UP]);
    const unchanged = await medians(contenders, (one) =>
      measure(one, cwd, [edited, ...SHORT_TEST]),
    );
    const breakRaft = raftBreaker(edited);
    const afterEdit = await medians(contenders, (one) => {
      breakRaft();
      return measure(one, cwd, [edited, ...SHORT_TEST], FAIL_LINE);
    });
    const whole: Measurement[] = [];
    for (const [i, one] of contenders.entries()) {
      // No binary is cached for a new folder, so the time includes linking and `go vet`.
      const args = [copy(`whole-${i}`), '--json', ...labs.flatMap((lab) => ['--lab', lab])];
      whole.push(await measure(one, cwd, args));
    }
    const rows = [
      rowOf('one short test, no edit', unchanged),
      rowOf('the same after an edit, until the FAIL line', afterEdit),
      rowOf(
        labs.length === 0 ? 'all tests' : `lab ${labs.join(', ')}`,
        whole.map(({ cpuSeconds }) => cpuSeconds),
      ),
    ];
    const title = `The course's tests with seed 1, in CPU s (short test: median of ${ROUNDS})`;
    const columns = ['case', ['baseline', 2], ['this version', 2], ['speedup', 1]] as const;
    return [{ title, columns, rows, notes: comparison(whole) }];
  });
}
