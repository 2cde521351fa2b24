import type { Application } from '../contract.ts';
import { wordsOf } from './words.ts';

/**
 * Inverted index (§2.3): for each word, the number and sorted names of the files that contain it.
 */
export const invertedIndex: Application = {
  map(file, content) {
    const words = new Set(wordsOf(content));
    return [...words].map((key) => ({ key, value: file }));
  },
  reduce(_key, values) {
    const files = [...new Set(values)].toSorted();
    return `${files.length} ${files.join(',')}`;
  },
};
