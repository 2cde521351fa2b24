/** Explains the notation of a failure's timeline. */
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import type { Ide } from './ide.ts';
import type { ShownRun } from './state.ts';

const KEY = 'notation';

const SIGNS: readonly (readonly [example: string, meaning: string])[] = [
  ['0.250 c1', 'The time in seconds, and the node.'],
  ['get returns 7', 'A request, and its reply.'],
  ['n: 1 -> 2', 'n changes from 1 to 2.'],
  ['disk n = 1', 'The node saves n on its disk.'],
  ['(saved)', 'The new value is also on disk.'],
  ['{id:3}', 'An object whose field id is 3.'],
  ['← c0', 'The cause, such as a message from c0.'],
  ['*', 'The line is about the failed check.'],
  ['…', 'Some changes, fields or lines are left out.'],
];

/** The explanation is open for the first failure that a student sees, and folded for later ones. */
export function Notation({ ide: { work }, run }: { ide: Ide; run: ShownRun }): VNode {
  const failure = `${run.report.test} ${run.report.result.digest}`;
  const isFirst = (work.read(KEY) ?? failure) === failure;
  useEffect(() => void (isFirst && work.write(KEY, failure)), [failure]);
  return (
    <details key={failure} class="notation" open={isFirst}>
      <summary>How to read these lines</summary>
      <dl>
        {SIGNS.map(([example, meaning]) => [
          <dt key={example}>{example}</dt>,
          <dd key={meaning}>{meaning}</dd>,
        ])}
      </dl>
      <p class="small">
        Click a line to see your code with the values that it had, or ▶ to watch that moment.
      </p>
    </details>
  );
}
