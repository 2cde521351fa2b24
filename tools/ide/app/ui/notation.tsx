/** Explains the notation of a failure's timeline. */
import type { VNode } from 'preact';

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
