import { writeOnceRegisterModel } from '../../porcupine-ts/index.ts';
import { linearizable } from '../../framework/harness/judge/linearizable.ts';
import type { Check } from '../../framework/harness/judge/check.ts';

/**
 * Exactly one attempt of a reduce task commits. A reader sees either no output or the complete one.
 */
export const outputsAreWrittenOnce: Check = linearizable(writeOnceRegisterModel, {
  name: 'outputs are written once',
  description: 'each output file appears atomically and never changes afterwards',
});
