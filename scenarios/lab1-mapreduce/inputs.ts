import type { Split } from '../../mapreduce/index.ts';
import type { World } from '../../sim/index.ts';
import { ZipfText } from './zipf-text.ts';

/** The input of a job, held in memory. */
export interface Inputs {
  readonly splits: readonly Split[];
  readonly read: (split: Split) => string;
}

/**
 * Generates one input file per map task from the run's seed.
 * @param also text to append to every file
 */
export function drawInputs(
  world: World,
  { files, words, vocabulary }: { files: number; words: number; vocabulary: number },
  also: string = '',
): Inputs {
  const zipf = new ZipfText(vocabulary);
  const texts = new Map<string, string>();
  for (let i = 0; i < files; i++) {
    const file = `text-${i}.txt`;
    texts.set(file, zipf.text(world.streams.stream(`input/${file}`), words) + also);
  }
  return {
    splits: [...texts.keys()].map((file) => ({ file })),
    read: ({ file, from, to }) => texts.get(file)!.slice(from ?? 0, to),
  };
}
