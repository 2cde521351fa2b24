import type { VNode } from 'preact';
import type { PageAnomaly } from '../../../framework/report/page/history-parts.ts';
import { CycleDiagram } from './cycle-diagram.tsx';
import type { HistoryApp } from './history-app.ts';

const VERDICTS = {
  ok: { className: 'good', text: '✓ holds' },
  illegal: { className: 'bad', text: '✗ violated' },
  unknown: { className: 'odd', text: '? undecided' },
} as const;

/** Shows the verdict for each consistency or isolation level, and the anomalies that were found. */
export function LevelsPanel({ app }: { readonly app: HistoryApp }): VNode {
  const { levels, verdict } = app.data.about;
  if (levels === undefined) {
    return (
      <p class="empty">
        {verdict === 'pass'
          ? 'The history is linearizable. The weaker levels were not checked.'
          : 'No level below linearizability was checked for this history.'}
      </p>
    );
  }
  return (
    <div class="column scroll levels">
      <dl class="level-list">
        {Object.entries(levels.verdicts).map(([level, each = 'unknown']) => (
          <div key={level}>
            <dt>{level}</dt>
            <dd class={VERDICTS[each].className}>{VERDICTS[each].text}</dd>
          </div>
        ))}
      </dl>
      <p>{levels.summary}</p>
      {levels.anomalies.map((anomaly) => (
        <AnomalyCard key={anomaly.kind} app={app} anomaly={anomaly} />
      ))}
    </div>
  );
}

interface AnomalyProps {
  readonly app: HistoryApp;
  readonly anomaly: PageAnomaly;
}

function AnomalyCard({ app, anomaly }: AnomalyProps): VNode {
  const { kind, level, reason, operations, cycle } = anomaly;
  return (
    <section class="card violation">
      <h2>
        Not {level}: {kind}
      </h2>
      <p>{reason}</p>
      {cycle.length > 0 && <CycleDiagram anomaly={anomaly} />}
      <ul class="operation-list">
        {operations.map(({ index: operation = -1, line, client, text }, index) => {
          const edge = cycle.find(({ from }) => from === index);
          const label = `line ${line}, client ${client}: ${text}`;
          // A failed operation is not part of the timeline, so it cannot be selected.
          return (
            <li key={index}>
              {operation < 0 ? (
                <code>{label} (failed)</code>
              ) : (
                <button type="button" class="link" onClick={() => app.highlight(operation)}>
                  {label}
                </button>
              )}
              {edge !== undefined && (
                <p class="dependency">
                  <b class={`dependency-${edge.kind}`}>
                    {edge.kind} → line {operations[edge.to]?.line}
                  </b>{' '}
                  {edge.reason}
                </p>
              )}
            </li>
          );
        })}
      </ul>
    </section>
  );
}
