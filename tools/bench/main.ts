/** The entry point of `npm run bench`. It runs one benchmark and prints the resulting tables. */
import { availableParallelism, cpus, loadavg } from 'node:os';
import { Argument, Command, InvalidArgumentError } from 'commander';
import { examples, rules, systems } from './mutants/subjects.ts';
import { formatResultTable, type Table, tableToJson } from './table.ts';

const program = new Command('npm run bench --')
  .description('Run a benchmark. See tools/bench/README.md for the methods and results.')
  .option('--json', 'print the results as one JSON object');

/**
 * Registers a benchmark as a subcommand.
 * @param load imports the benchmark's module. Its `run` function receives the subcommand's
 * arguments, followed by its options.
 */
function addBenchmark(
  name: string,
  description: string,
  load: () => Promise<{ run(...args: never[]): Table[] | Promise<Table[]> }>,
): Command {
  return program
    .command(name, { isDefault: name === 'kernel' })
    .description(description)
    .action(async (...args: unknown[]) => {
      const loadBefore = loadAverage();
      const tables = await (await load()).run(...(args as never[]));
      printResults(name, tables, [loadBefore, loadAverage()]);
    });
}

function printResults(benchmark: string, tables: readonly Table[], load: readonly number[]): void {
  const node = process.versions.node;
  const cpu = cpus()[0]?.model ?? 'unknown CPU';
  const cores = availableParallelism();
  if (program.opts()['json'] === true) {
    const machine = { node, cpu, cores, load };
    console.log(JSON.stringify({ format: 2, benchmark, machine, tables: tables.map(tableToJson) }));
    return;
  }
  const machine = `Node ${node}, ${cpu}, ${cores} cores, load average ${load.join(' to ')}`;
  console.log([machine, ...tables.map(formatResultTable)].join('\n\n'));
}

/** Returns the machine's one-minute load average, rounded to one decimal. */
function loadAverage(): number {
  return Math.round((loadavg()[0] ?? 0) * 10) / 10;
}

function parsePositiveInteger(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.');
  return Number(text);
}

addBenchmark('kernel', 'time timers, messages and RPCs (default)', () => import('./kernel.ts'));
addBenchmark('peers', 'compare with MadSim, Turmoil and Porcupine', () => import('./peers/run.ts'));
addBenchmark('labs', 'time an experiment on each lab', () => import('./labs.ts'));
addBenchmark('grade', 'time a grade of each lab', () => import('./grade.ts'));
addBenchmark('growth', 'time experiments of growing size', () => import('./growth.ts')).argument(
  '[targets...]',
  'the labs and systems to run ten times as long (default: all)',
);
addBenchmark('catches', 'count the known bugs that tests catch', () => import('./catches.ts'));
addBenchmark(
  'fairness',
  'look for experiments that blame the reference implementation',
  () => import('./fairness/run.ts'),
)
  .addArgument(
    new Argument('[groups...]', 'the code to run')
      .choices(['labs', 'systems'])
      .default(['labs', 'systems'], 'both'),
  )
  .option('--seed <seed>', 'seed from which the experiments are drawn', '1')
  .option('--count <n>', 'number of experiments per group', parsePositiveInteger, 500);
addBenchmark('checker', 'time the linearizability checker', () => import('./checker.ts'));
addBenchmark('nodejs', 'time simulated Node.js programs', () => import('./nodejs.ts'));
addBenchmark('explain', 'time the explanation of a failure', () => import('./explain/cost.ts'));
addBenchmark(
  'causes',
  'find the faulty line in the reports of planted bugs',
  () => import('./explain/causes.ts'),
)
  .option('--build <folder>', 'measure another built copy of Faultlab, such as an earlier release')
  .option('--only <text>', 'use only the bugs whose group or name contains this text');
addBenchmark('vitest', "time the README's property and an empty test", () => import('./vitest.ts'));
addBenchmark('cluster', 'time the attempts of withCluster', () => import('./cluster.ts'));
addBenchmark(
  'properties',
  'count the known bugs that a property finds',
  () => import('./properties.ts'),
);
addBenchmark('failures', 'time the way from a bug to its report', () => import('./failures.ts'))
  .argument('[bugs...]', 'known bugs such as R12, or labs such as raft (default: all)')
  .option(
    '--mutants <n>',
    'number of mutants (default: 12, or none with bugs)',
    parsePositiveInteger,
  )
  .option('--baseline <folder>', 'compare with a built checkout of another version');
addBenchmark('gallery', 'measure the search on published bugs', () => import('./gallery.ts'))
  .argument('[protocols...]', 'names from examples/gallery (default: all)')
  .option('--attempts <n>', 'number of searches per protocol', parsePositiveInteger, 10)
  .option('--fixed', 'search the corrected protocols, which must not fail')
  .option('--without <strategy>', 'leave out one strategy, such as "lasting conditions"')
  .option('--baseline <folder>', 'compare with a built checkout of another version');
addBenchmark(
  'finds',
  'rank scenarios by known bugs found per CPU time',
  () => import('./finds.ts'),
).addArgument(
  new Argument('[labs...]', 'the labs whose scenarios to rank')
    .choices(['1', '2', '3', '4', '5'])
    .default(['1', '2', '3', '4', '5'], 'all labs'),
);
addBenchmark(
  'costs',
  'record the costs that order the graded tests',
  () => import('./costs.ts'),
).argument('[packs...]', 'names such as lab3-raft or paxos (default: all)');
addBenchmark('mutants', 'check that grading detects mutated code', () => import('./mutants/run.ts'))
  .addArgument(
    new Argument('[subjects...]', 'the code to mutate')
      .choices(Object.keys({ ...rules, ...examples, ...systems }))
      .default(Object.keys(rules), 'the protocol rules of all labs'),
  )
  .option('--count <n>', 'number of seeds per test, as in `grade --count`', parsePositiveInteger, 2)
  .option('--events <n>', 'stop testing a mutant after this many events', parsePositiveInteger)
  .option('--sample <n>', 'test only this many mutants, evenly spaced', parsePositiveInteger)
  .option('--only <text...>', 'test only mutants whose location or name contains a given string')
  .option('--all', 'list every mutant, with the test that caught it or the reason it survives');

await program.parseAsync();
