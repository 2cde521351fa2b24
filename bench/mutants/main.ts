/**
 * Mutation testing: checks that grading detects every small change to the code. `npm run
 * bench:mutants` mutates the rules of all labs. It exits with 1 if a mutant survives that
 * survivors.ts does not explain.
 */
import { Argument, InvalidArgumentError, program } from 'commander';
import { formatTable } from '../table.ts';
import { survivors } from './survivors.ts';
import { Hunt, type Fate } from './hunt.ts';
import { load } from './load.ts';
import { examples, rules } from './subjects.ts';

const subjects = { ...rules, ...examples };
const FATES: readonly Fate['is'][] = ['caught', 'endless', 'idle', 'unnoticed'];

interface Options {
  readonly count: number;
  readonly only?: readonly string[];
  readonly all?: true;
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function fatesOf(subject: string, { count, only = [''], all }: Options): Promise<Fate[]> {
  const hunt = new Hunt();
  Object.assign(globalThis, hunt.hooks);
  const { mutants, trials } = await load(subject, subjects[subject]!, count);
  process.stderr.write(`${subject}: ${mutants.length} mutants, ${trials.length} runs\n`);
  for (const trial of trials) await hunt.learn(trial);
  const fates: Fate[] = [];
  for (const [id, { file, line, name }] of mutants.entries()) {
    const title = `${file}:${line} ${name}`;
    if (!only.some((text) => title.includes(text))) continue;
    const fate = await hunt.fateOf(id);
    fates.push(fate);
    const isOpen = (fate.is === 'idle' || fate.is === 'unnoticed') && !survivors.has(name);
    if (isOpen && subject in rules) process.exitCode = 1;
    if (!isOpen && all !== true) continue;
    const why =
      fate.is === 'caught'
        ? `${fate.by.test} seed ${fate.by.seed}: ${fate.check}`
        : survivors.get(name);
    print(`${fate.is.padEnd(9)} ${title}${why === undefined ? '' : `  (${why})`}`);
  }
  return fates;
}

function seeds(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a whole number from 1.');
  return Number(text);
}

await program
  .name('npm run bench:mutants --')
  .addArgument(
    new Argument('[subjects...]', 'what to mutate')
      .choices(Object.keys(subjects))
      .default(Object.keys(rules), 'the rules of all labs'),
  )
  .option('--count <n>', 'seeds a test, as grade has them', seeds, 2)
  .option('--only <text...>', 'the mutants that have one of these texts in place or name')
  .option('--all', 'list every mutant, with what caught it or why it survives')
  .action(async (chosen: readonly string[], options: Options) => {
    const rows = [['', 'mutants', ...FATES]];
    for (const subject of chosen) {
      const fates = await fatesOf(subject, options);
      const counts = FATES.map((kind) => fates.filter(({ is }) => is === kind).length);
      rows.push([subject, ...[fates.length, ...counts].map(String)]);
    }
    print(`\n${formatTable(rows)}`);
  })
  .parseAsync();
