import type { VNode } from 'preact';
import { failureTitle } from '../../report/failed-check.ts';
import type { PageMoment } from '../../report/page/page-explanation.ts';
import { timeText } from '../../explain/timeline/fact.ts';
import { useStore } from '../app/hooks.ts';
import type { PlacedMoment } from '../model/moments.ts';
import type { RunApp } from './run-app.ts';

/** The violation, its timeline and its excerpt, as the terminal shows them. */
export function ViolationCard({ app }: { readonly app: RunApp }): VNode | null {
  useStore(app.store, 'selected', 'place');
  const { data, operations, moments } = app.model;
  const { result, explanation } = data.about;
  const { reason, verdict } = result;
  if (reason === undefined) return null;
  const culprit = operations.get(operations.blames[0]?.culprit ?? -1);
  return (
    <div class="card violation" id="violation">
      <h2>{verdict}</h2>
      <p>
        {app.named(reason)} <span class="dim">({failureTitle(result)})</span>
      </p>
      {explanation.findings.map((finding) => (
        <p key={finding} class="finding">
          {app.named(finding)}
        </p>
      ))}
      {explanation.stacks.map(({ title, frames }) => (
        <p key={title}>
          {app.named(title)}{' '}
          <code>{frames.map(({ path, line }) => `${path}:${line}`).join(', called from ')}</code>
        </p>
      ))}
      <ol class="moments" aria-label="Timeline of the failure">
        {moments.map((moment, i) => (
          <Moment key={i} app={app} moment={moment} isCurrent={moment === app.currentMoment} />
        ))}
      </ol>
      {explanation.states.length > 0 && (
        <section>
          <h3>State at the failure</h3>
          {explanation.states.map(({ nodes, text }) => (
            <p key={text} class="final-state">
              <b>{app.named(nodes.join(' '))}</b> {app.named(text)}
            </p>
          ))}
        </section>
      )}
      {explanation.trail.length > 0 && (
        <details>
          <summary>The code on which the failure depends</summary>
          <ol class="moments">
            {explanation.trail.map((moment) => (
              <Moment key={moment.step} app={app} moment={moment} isCurrent={false} />
            ))}
          </ol>
        </details>
      )}
      {culprit !== undefined && (
        <p class="actions">
          <button type="button" onClick={() => app.selectOperation(culprit, 'Operations')}>
            Show the operation
          </button>
        </p>
      )}
      {data.recording.problems?.map((problem) => (
        <p key={problem} class="odd">
          Note: {problem}.
        </p>
      ))}
    </div>
  );
}

interface MomentProps {
  readonly app: RunApp;
  readonly moment: PageMoment & Partial<PlacedMoment>;
  readonly isCurrent: boolean;
}

function Moment({ app, moment, isCurrent }: MomentProps): VNode {
  const { number, nodes, text, cause, timeUs, code, isGap } = moment;
  return (
    <li class={isCurrent ? 'is-current' : ''}>
      <button type="button" class="moment" onClick={() => app.showCode(moment)}>
        <span class={number === undefined ? 'moment-number is-plain' : 'moment-number'}>
          {number ?? (nodes.length === 0 && <span aria-hidden="true">{isGap ? '…' : '⚡'}</span>)}
        </span>
        <span>
          <span class="moment-words">
            <b>{app.named(nodes.join(' '))}</b> {app.named(text)}
          </span>
          {code !== undefined && (
            <span class="moment-code">
              <code>{code.text}</code> <span class="code-values">{code.values}</span>
            </span>
          )}
          <span class="dim">
            {timeText(timeUs)} s{cause !== '' && ` ← ${app.named(cause)}`}
          </span>
        </span>
      </button>
    </li>
  );
}
