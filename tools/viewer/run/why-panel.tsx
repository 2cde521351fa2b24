import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { GraphStep } from '../../../framework/explain/code/graph.ts';
import { capturedText } from '../../../framework/common/value-text.ts';
import { namedValuesText } from '../../../framework/report/trace/code-words.ts';
import type { TracedValue } from '../model/why.ts';
import { clockText } from '../time/clock-text.ts';
import type { RunApp } from './run-app.ts';

/** The maximum length of a value next to a line or in a question, in characters. */
const VALUE_ROOM = 70;

const HINT = 'Click an underlined value in the code to see the statement that produced it.';

interface StepProps {
  readonly app: RunApp;
  readonly step: GraphStep;
}

/** The questions that the user has asked so far, and those that the last answer allows. */
export function WhyPanel({ app }: { readonly app: RunApp }): VNode {
  const { trail } = app.state;
  const current = useRef<HTMLLIElement>(null);
  useEffect(() => {
    const item = current.current;
    const previous = (item?.previousElementSibling ?? item) as HTMLElement | null;
    item?.closest('.why')?.scrollTo({ top: previous!.offsetTop });
  }, [trail]);
  const last = trail.at(-1);
  if (last === undefined) {
    return <p class="empty">{HINT}</p>;
  }
  const showState = (): void => {
    app.showTrail(trail);
    app.store.set({ tab: 'State' });
  };
  return (
    <div class="column scroll why" tabIndex={0}>
      <ol aria-label="Trail">
        {trail.map(({ step, question }, i) => (
          <li key={i} ref={i === trail.length - 1 ? current : null}>
            <button
              type="button"
              aria-current={i === trail.length - 1 ? 'true' : undefined}
              title="Go back to this statement"
              onClick={() => app.showTrail(trail.slice(0, i + 1))}
            >
              {question !== undefined && <b>{question}</b>}
              <code>{step.site.text}</code>
              <span class="dim">{app.named(whereOf(step))}</span>
            </button>
          </li>
        ))}
      </ol>
      <Questions app={app} step={last.step} />
      <button type="button" class="link reason" onClick={showState}>
        What does {app.named(last.step.event.node ?? 'the node')} hold at this point?
      </button>
      {trail.length === 1 && <p class="dim">{HINT}</p>}
    </div>
  );
}

function whereOf({ event, site }: GraphStep): string {
  return `${event.node ?? ''} at ${clockText(event.record.timeUs)}, line ${site.line}`;
}

function Questions({ app, step }: StepProps): VNode {
  const { why } = app.model.code;
  const reasons = why.reasonsOf(step);
  return (
    <section class="changes">
      <dl>
        {why.valuesOf(step).map((value) => (
          <div key={value.name}>
            <dt>
              <ValueLink app={app} step={step} value={value} text={value.name} />
              {value.isRead && value.source === undefined && (
                <span class="dim"> (origin not recorded)</span>
              )}
            </dt>
            <dd>
              {[...new Set([value.old ?? value.value, value.value])].map(capturedText).join(' -> ')}
            </dd>
          </div>
        ))}
      </dl>
      {reasons.length > 0 && <h3>It ran after</h3>}
      {reasons.map((reason, i) => (
        <button
          key={i}
          type="button"
          class="link reason"
          onClick={() => app.ask(step, { step: reason.step, question: 'Why did that run?' })}
        >
          {app.named(reason.text)}
        </button>
      ))}
    </section>
  );
}

/** The values of one execution of a line. Each leads to the statement that produced it. */
export function LineValues({ app, step }: StepProps): VNode {
  const values = app.model.code.why.valuesOf(step);
  return (
    <span class="line-values">
      {values.map((value) => (
        <span key={value.name}>
          <ValueLink
            app={app}
            step={step}
            value={value}
            text={namedValuesText([value], VALUE_ROOM)}
          />
        </span>
      ))}
      {app.model.code.why.isBlocked(step) && ' (waits)'}
    </span>
  );
}

interface LinkProps extends StepProps {
  readonly value: TracedValue;
  readonly text: string;
}

function ValueLink({
  app,
  step,
  value: { name, value, old, source, isRead },
  text,
}: LinkProps): VNode {
  if (source === undefined) return <>{text}</>;
  const asked = { name, value: isRead ? (old ?? value) : value };
  const question = `Why ${namedValuesText([asked], VALUE_ROOM)}?`;
  const ask = (event: MouseEvent): void => {
    event.stopPropagation();
    app.ask(step, { step: source, question });
  };
  return (
    <button type="button" class="link" title={question} onClick={ask}>
      {text}
    </button>
  );
}
