import { availableParallelism } from 'node:os';
import type { Job } from '../../../framework/harness/job/job.ts';
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pc from 'picocolors';
import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { VERSION } from '../../../framework/common/version.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { OUTPUT } from '../../../framework/report/store/node-output-folder.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { checkGo, type GoCheck } from '../../course/check-go.ts';
import { nodeProblems } from './check-node.ts';
import { knownDigests } from './known-digests.ts';
import { print, printJson } from '../../terminal/output.ts';
import { Runs } from '../../runs.ts';
import { fixtureSpec } from '../../options/fixture-spec.ts';

export interface DoctorOptions {
  readonly json?: boolean;
}

/** One seed of a scenario, run in several ways. */
interface SelfTest {
  readonly scenario: string;
  /** The digest that the seed has on every machine. */
  readonly known: string;
  readonly digests: readonly { readonly way: string; readonly digest: string }[];
  readonly isOk: boolean;
}

const JOB: Job = { from: { seed: '1' }, isTraced: false };

/** Checks the installation, and that known seeds give their known digests on this machine. */
export async function doctorCommand({ json = false }: DoctorOptions): Promise<number> {
  const interrupted = onInterrupt();
  const about = {
    faultlab: VERSION,
    source: sourceOf(),
    node: process.versions.node,
    nodeProblems: nodeProblems(),
    platform: `${process.platform} ${process.arch}`,
    cores: availableParallelism(),
    unwritable: unwritable(),
    go: await checkGo(),
  };
  if (!json) printAbout(about);
  const tests: SelfTest[] = [];
  let runs: Runs | undefined;
  try {
    for (const [scenario, known] of Object.entries(knownDigests)) {
      runs = await Runs.next(runs, scenario, {}, interrupted);
      const test = await selfTest(scenario, known, runs);
      if (test === undefined) return ExitCode.interrupted;
      tests.push(test);
      if (!json) printSelfTest(test);
    }
  } finally {
    await runs?.close();
  }
  const isDeterministic = tests.every(({ isOk }) => isOk);
  if (json) printJson({ format: 1, kind: 'doctor', ...about, isDeterministic, selfTests: tests });
  else
    print(
      isDeterministic
        ? pc.green('Runs on this machine match the recorded digests, so seeds are reproducible.')
        : pc.red(MISMATCH_ADVICE),
    );
  if (!isDeterministic) return ExitCode.nondeterminism;
  return about.unwritable === undefined ? ExitCode.asExpected : ExitCode.usage;
}

const MISMATCH_ADVICE = `Runs on this machine do not match the recorded digests, so its seeds
may not reproduce elsewhere. If you edited Faultlab, update the digests in
cli/commands/doctor/known-digests.ts. Otherwise please report this problem, and include what
"faultlab doctor --json" prints.`;

/** Runs a seed in the main thread and twice in a worker. Returns undefined if interrupted. */
async function selfTest(
  scenario: string,
  known: string,
  runs: Runs,
): Promise<SelfTest | undefined> {
  const fixture = await Fixture.open(new Registry(packs), fixtureSpec(scenario, {}), {});
  const alone = await fixture.run(JOB);
  const [first, again] = [await runs.run(JOB), await runs.run(JOB)];
  if (first === undefined || again === undefined) return undefined;
  const digests = [
    { way: 'in the main thread', digest: alone.result.digest },
    { way: 'in a worker', digest: first.result.digest },
    { way: 'in a worker again', digest: again.result.digest },
  ];
  return { scenario, known, digests, isOk: digests.every(({ digest }) => digest === known) };
}

type About = Readonly<Record<'faultlab' | 'source' | 'node' | 'platform', string>> & {
  readonly cores: number;
  readonly nodeProblems: readonly string[];
  readonly unwritable: string | undefined;
  readonly go: GoCheck;
};

function printAbout(about: About): void {
  const { faultlab, source, node, platform, cores, unwritable: why, go } = about;
  print(`${pc.bold(`faultlab ${faultlab}`)}  ${source}`);
  print(`node ${node}  ${platform}, ${cores} ${cores === 1 ? 'core' : 'cores'}`);
  for (const problem of about.nodeProblems) print(pc.yellow(problem));
  print(why === undefined ? `${OUTPUT} is writable` : pc.red(`${OUTPUT}: ${why}`));
  const goNote = go.problem ?? go.warning;
  print(
    goNote === undefined
      ? `${go.version} is installed and can run Go solutions`
      : pc.yellow(`Labs in Go: ${goNote}`),
  );
  print('\nSeed 1, in the main thread and twice in a worker:');
}

function printSelfTest({ scenario, known, digests, isOk }: SelfTest): void {
  const width = Math.max(...Object.keys(knownDigests).map((name) => name.length));
  const outcome = isOk ? pc.green('the same') : pc.red('DIFFERS');
  print(`  ${known}  ${scenario.padEnd(width)}  ${outcome}`);
  if (isOk) return;
  for (const { way, digest } of digests) {
    print(`  ${digest || '-'.padEnd(16)}  ${way}${digest === known ? '' : '   <- differs'}`);
  }
}

/** Returns the commit of a clone. An installed package is identified by its version. */
function sourceOf(): string {
  const root = packageFile('.');
  if (!existsSync(join(root, '.git'))) return 'installed as a package';
  try {
    const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return `commit ${commit.trim()}`;
  } catch {
    return 'a clone';
  }
}

/** Returns why the output folder cannot be written, or undefined if it can. */
function unwritable(): string | undefined {
  const file = join(existsSync(OUTPUT) ? OUTPUT : '.', `.faultlab-doctor-${process.pid}`);
  try {
    writeFileSync(file, '');
    rmSync(file);
    return undefined;
  } catch (error) {
    return `cannot be written: ${(error as Error).message}`;
  }
}
