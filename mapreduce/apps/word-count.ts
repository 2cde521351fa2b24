import type { Application } from '../contract.ts';
import { wordsOf } from './words.ts';

/** Word count (§2.1): outputs how often each word occurs. */
export const wordCount: Application = {
  map: (_file, content) => wordsOf(content).map((key) => ({ key, value: '1' })),
  reduce: (_key, values) => String(sum(values)),
  combine: (_key, values) => String(sum(values)),
};

function sum(values: readonly string[]): number {
  return values.reduce((total, value) => total + Number(value), 0);
}
