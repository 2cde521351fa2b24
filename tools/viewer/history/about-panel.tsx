import type { VNode } from 'preact';
import { Facts } from '../parts/facts.tsx';
import { Verdict } from '../parts/verdict.tsx';
import type { HistoryApp } from './history-app.ts';

/** Shows the verdict, and facts about the history and its check. */
export function AboutPanel({ app }: { readonly app: HistoryApp }): VNode {
  const { data, axes } = app;
  const { about, annotations, clients, keys, violations } = data;
  const { time } = axes;
  const span =
    axes.count === 0 ? '' : time.distance((time.events.at(-1) ?? 0) - (time.events[0] ?? 0));
  let pending = 0;
  for (let i = 0; i < data.length; i++) if (data.isPending(i)) pending++;
  return (
    <div class="column scroll">
      <h2>
        <Verdict verdict={about.verdict} />
      </h2>
      <p class="long">{about.file}</p>
      {about.undecided !== undefined && <p class="odd">{about.undecided}. This is not a pass.</p>}
      {about.remarks.map((text) => (
        <p key={text} class="odd">
          {text}
        </p>
      ))}
      <Facts
        rows={[
          ['model', about.model],
          ['operations', String(data.length)],
          ['pending', String(pending)],
          ['clients', String(clients.length)],
          ['keys', String(keys.length)],
          ['violations', String(violations.length)],
          ['annotations', String(annotations.length)],
          ['duration', span],
          ['decided by', about.steps === 0 ? 'exact algorithm' : `${about.steps} search steps`],
          ['Faultlab', data.faultlab],
        ]}
      />
      <h3>About the diagram</h3>
      <p>
        In a linearizable history, every operation takes effect at one instant between its call and
        its return. The pins mark these instants. If the history is not linearizable, the pins show
        the longest valid order, and the operations that cannot come next are marked.
      </p>
      <p class="dim">
        Each pin is placed as early as possible. Any other position that keeps the order would be
        equally valid.
      </p>
    </div>
  );
}
