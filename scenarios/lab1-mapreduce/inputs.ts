import type { Split } from '../../mapreduce/index.ts';
import { PlanError, type World } from '../../sim/index.ts';
import { ZipfText } from './zipf-text.ts';

/** The input of a job, held in memory. */
export interface Inputs {
  readonly splits: readonly Split[];
  readonly read: (split: Split) => string;
}

/** The input and the intermediate pairs of this many words fit into a worker's default memory. */
const MAX_WORDS = 30_000_000;

/**
 * Generates one input file per map task from the run's seed.
 * @param also text to append to every file
 * @throws PlanError if the input is too large
 */
export function drawInputs(
  world: World,
  { files, words, vocabulary }: { files: number; words: number; vocabulary: number },
  also: string = '',
): Inputs {
  if (files * words > MAX_WORDS) {
    throw new PlanError(
      `${files} files of ${words} words would not fit in memory. ` +
        `A job has at most ${MAX_WORDS} words, so lower words or files`,
    );
  }
  const zipf = new ZipfText(vocabulary);
  return inputsOf(
    Array.from({ length: files }, (_, i) => {
      return zipf.text(world.streams.stream(`input/${inputName(i)}`), words) + also;
    }),
  );
}

/** Returns the name of the input file of a map task. */
export function inputName(task: number): string {
  return `text-${task}.txt`;
}

/** Returns an input with one file for each of the given contents. */
export function inputsOf(contents: readonly string[]): Inputs {
  const texts = new Map(contents.map((content, i) => [inputName(i), content]));
  return {
    splits: [...texts.keys()].map((file) => ({ file })),
    read: ({ file, from, to }) => texts.get(file)!.slice(from ?? 0, to),
  };
}
