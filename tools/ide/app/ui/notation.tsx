/** Explains the notation of a failure's timeline. */
import type { VNode } from 'preact';

const SIGNS: readonly (readonly [example: string, meaning: string])[] = [
  ['*', 'The line is related to the failure.'],
  ['n 1 -> 2', 'n changes from 1 to 2.'],
  ['{id:3}', 'An object whose field id is 3.'],
  ['(saved)', 'The new value is also on disk.'],
  ['…', 'Some changes, fields or lines are left out.'],
];

/** The explanation starts folded, because it would push the timeline out of the pane. */
export function Notation(): VNode {
  return (
    <details class="notation">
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
