/**
 * Mutation testing: checks that grading detects every small change to the code. The process exits
 * with code 1 if a mutant of the reference implementations' protocol logic is not detected, unless
 * survivors.ts explains why.
 */
import type { Table } from '../table.ts';
import { load } from './load.ts';
import { MutantTester, type Outcome } from './mutant-tester.ts';
import { examples, rules, systems } from './subjects.ts';
import { survivors } from './survivors.ts';

const subjects = { ...rules, ...examples, ...systems };
const OUTCOMES: readonly Outcome['kind'][] = ['caught', 'hung', 'unchanged', 'survived'];

interface Options {
  readonly count: number;
  readonly only?: readonly string[];
  readonly all?: true;
  readonly events?: number;
  readonly sample?: number;
}

/**
 * Tests the mutants of one implementation. Prints to stderr each mutant that no test detected,
 * unless survivors.ts explains why.
 */
async function testSubject(subject: string, options: Options): Promise<Outcome[]> {
  const { count, only = [''], all } = options;
  const tester = new MutantTester();
  Object.assign(globalThis, tester.hooks);
  const { mutants, trials } = await load(subject, subjects[subject]!, count);
  console.error(`${subject}: testing ${mutants.length} mutants with ${trials.length} runs`);
  for (const trial of trials) await tester.recordOriginal(trial);
  const outcomes: Outcome[] = [];
  const stride = Math.max(1, mutants.length / (options.sample ?? Infinity));
  for (const [id, { file, line, name }] of mutants.entries()) {
    if (id % stride >= 1) continue;
    const title = `${file}:${line} ${name}`;
    if (!only.some((text) => title.includes(text))) continue;
    const outcome = await tester.testMutant(id, options.events);
    outcomes.push(outcome);
    const isUndetected = outcome.kind === 'unchanged' || outcome.kind === 'survived';
    const isUnexplained = isUndetected && !survivors.has(name);
    if (isUnexplained && subject in rules) process.exitCode = 1;
    if (!isUnexplained && all !== true) continue;
    const reason =
      outcome.kind === 'caught'
        ? `${outcome.by.test} seed ${outcome.by.seed}: ${outcome.check}`
        : survivors.get(name);
    console.error(
      `${outcome.kind.padEnd(9)} ${title}${reason === undefined ? '' : `  (${reason})`}`,
    );
  }
  return outcomes;
}

export async function run(chosen: readonly string[], options: Options): Promise<Table[]> {
  const rows = [];
  for (const subject of chosen) {
    const outcomes = await testSubject(subject, options);
    const counts = OUTCOMES.map((kind) => outcomes.filter((each) => each.kind === kind).length);
    rows.push([subject, outcomes.length, ...counts]);
  }
  return [
    {
      title: 'Mutants by outcome',
      columns: ['subject', 'mutants', ...OUTCOMES],
      rows,
      notes: ['"unchanged" means that the mutant computed the same values as the original code.'],
    },
  ];
}
