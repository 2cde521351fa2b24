import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { ORIGINAL, type RunAbout } from '../../report/page/run-parts.ts';
import { failureTitle } from '../../report/failed-check.ts';
import type { PageMoment } from '../../report/page/page-explanation.ts';
import { timeText } from '../../explain/timeline/fact.ts';
import { useStore } from '../app/hooks.ts';
import type { PlacedMoment } from '../model/moments.ts';
import type { RunApp } from './run-app.ts';

/** The violation, its timeline and its excerpt, as the terminal shows them. */
export function ViolationCard({ app }: { readonly app: RunApp }): VNode | null {
  const { data, operations } = app.model;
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
      <OtherVersion about={data.about} />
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
      <Moments app={app} />
      {explanation.states.length > 0 && (
        <details>
          <summary>Final state</summary>
          {explanation.states.map(({ nodes, text }) => (
            <p key={text} class="final-state">
              <b>{app.named(nodes.join(' '))}</b> {app.named(text)}
            </p>
          ))}
        </details>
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

/** Links a shrunk run to its original, and back. */
function OtherVersion({ about: { version, result } }: { readonly about: RunAbout }): VNode | null {
  if (version === undefined) return null;
  const isShrunk = version === 'shrunk';
  return (
    <p class="dim">
      This is the {version} run, with {result.events} events.{' '}
      <a href={isShrunk ? `?${ORIGINAL}` : '?'}>Show the {isShrunk ? 'original' : 'shrunk'} run</a>
    </p>
  );
}

/** The timeline, which opens at its end and keeps the selected line in view. */
function Moments({ app }: { readonly app: RunApp }): VNode {
  useStore(app.store, 'selected', 'place');
  const { currentMoment, model } = app;
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const outer = box.current!.getBoundingClientRect();
    const { top, bottom } =
      box.current!.querySelector('.is-current')?.getBoundingClientRect() ?? outer;
    box.current!.scrollTop += Math.min(top - outer.top, Math.max(0, bottom - outer.bottom));
  }, [currentMoment]);
  return (
    <div class="from-end" ref={box}>
      <ol class="moments" aria-label="Timeline of the failure">
        {model.moments.map((moment, i) => (
          <Moment key={i} app={app} moment={moment} isCurrent={moment === currentMoment} />
        ))}
      </ol>
    </div>
  );
}

interface MomentProps {
  readonly app: RunApp;
  readonly moment: PageMoment & Partial<PlacedMoment>;
  readonly isCurrent: boolean;
}

function Moment({ app, moment, isCurrent }: MomentProps): VNode {
  const { number, nodes, text, cause, timeUs, code, isGap, isMarked } = moment;
  const sign = nodes.length > 0 ? isMarked && '*' : isGap ? '…' : '⚡';
  return (
    <li class={isCurrent ? 'is-current' : ''}>
      <button type="button" class="moment" onClick={() => app.showCode(moment)}>
        <span class={number === undefined ? 'moment-number is-plain' : 'moment-number'}>
          {number ?? <span aria-hidden="true">{sign}</span>}
        </span>
        <span>
          <span class={isGap ? 'dim' : 'moment-words'}>
            <b>{app.named(nodes.join(' '))}</b> {app.named(text)}
          </span>
          {code !== undefined && (
            <span class="moment-code">
              <code>{code.text}</code> <span class="code-values">{code.values}</span>
            </span>
          )}
          <span class="dim" hidden={isGap}>
            {timeText(timeUs)} s{cause !== '' && ` ← ${app.named(cause)}`}
          </span>
        </span>
      </button>
    </li>
  );
}
