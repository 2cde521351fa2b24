/** The wrong solutions. scenarios/wrong-solutions.slow.test.ts runs every row. */
import { gradedTests, type GradedTest } from '../../../tools/grade/grading.ts';
import { ours, type Implementation } from '../../../framework/definitions/define/implementation.ts';
import { registry } from '../caught.ts';
import { loadBug, loadChanged } from '../node-changed-example.ts';
import { knownBugs, ONLY_ADVICE } from './known-bugs.ts';
import { lab1Edits } from './lab1.ts';
import { lab2Edits } from './lab2.ts';
import { lab3Edits } from './lab3.ts';
import { lab4Edits } from './lab4.ts';
import { lab5Edits } from './lab5.ts';
import { wrongLayers } from './systems.ts';
import type { Catch, WrongEdit } from './wrong-solution.ts';

/** The edits of all labs, each with the example that it changes. */
export const wrongEdits: readonly (WrongEdit & { readonly file: string })[] = [
  lab1Edits,
  lab2Edits,
  lab3Edits,
  lab4Edits,
  lab5Edits,
].flatMap(({ file, edits }) => edits.map((edit) => ({ ...edit, file })));

interface WrongSolution extends Catch {
  readonly title: string;
  /** The tests of a system's grade. Unset for a lab. */
  readonly tests?: readonly GradedTest[];
  /** Loads the solution as a user's code. */
  load(): Promise<Implementation>;
  /** Loads the code without the bug. Unset for a known bug, whose saved plan covers that. */
  readonly loadCorrect?: () => Promise<Implementation>;
}

const examples = new Map<string, Promise<Implementation>>();

/** Loads an unedited example, which all of its rows share. */
function loadExample(file: string): Promise<Implementation> {
  if (!examples.has(file)) examples.set(file, loadChanged(file, []));
  return examples.get(file)!;
}

export const wrongSolutions: readonly WrongSolution[] = [
  ...wrongEdits.map((edit) => ({
    ...edit,
    title: edit.rule === undefined ? edit.bug : `${edit.rule}: ${edit.bug}`,
    load: () => loadChanged(edit.file, edit.changes),
    loadCorrect: () => loadExample(edit.file),
  })),
  ...wrongLayers.map(({ bug, system, layers, ...found }) => ({
    ...found,
    title: `${system}: ${bug}`,
    tests: gradedTests(registry.packs, [system], Object.keys(layers)),
    load: async () => ({ name: bug, evaluate: () => layers }),
    loadCorrect: async () => ours,
  })),
  ...Object.entries(knownBugs).map(([id, [test, seed, check]]): WrongSolution => ({
    title: `known bug ${id}`,
    shows: [test, seed],
    check,
    isAdvice: ONLY_ADVICE.includes(id),
    load: async () => ({ ...(await loadBug(registry.bug(id))), isKnownBug: false }),
  })),
];
