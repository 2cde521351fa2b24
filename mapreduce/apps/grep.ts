import type { Application } from '../contract.ts';
import { textLinesOf } from './lines.ts';

/** Distributed grep (§2.3): outputs each line that matches the pattern, with its count. */
export function grep(pattern: RegExp): Application {
  return {
    map: (_file, content) =>
      textLinesOf(content)
        // Unlike `test`, `search` ignores where a pattern with the flag g or y has last matched.
        .filter((line) => line.search(pattern) >= 0)
        .map((key) => ({ key, value: '1' })),
    reduce: (_key, values) => String(values.length),
  };
}
