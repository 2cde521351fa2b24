import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { useStore } from '../app/hooks.ts';
import { FieldTable } from '../parts/field-table.tsx';
import { List } from '../parts/list.tsx';
import { statusText, type Operation } from '../model/operations.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText } from '../time/ticks.ts';
import { OperationList, STEP_PX, StepRow, type OperationWords } from '../parts/operations.tsx';
import type { RunApp } from './run-app.ts';

const ROW_PX = 26;

/** The tab with the selected operation, and all operations by time or in linearization order. */
export function OperationsPanel({ app }: { readonly app: RunApp }): VNode {
  const { operations, data } = app.model;
  const { operation: id, cursorUs } = useStore(app.store, 'operation', 'cursorUs');
  const selected = operations.get(id);
  const [isByOrder, setByOrder] = useState(selected?.checked !== undefined);
  const part =
    selected?.checked ?? operations.all.find(({ checked }) => checked !== undefined)?.checked;
  const steps = useMemo(
    () => (part === undefined ? [] : operations.stepsOf(part)),
    [operations, part?.check, part?.part],
  );
  if (operations.all.length === 0) {
    return <p class="empty">No client started an operation in this run.</p>;
  }
  const rows = isByOrder && part !== undefined ? steps : undefined;
  const current =
    rows === undefined
      ? selected === undefined
        ? operations.all.findLastIndex(({ fromUs }) => fromUs <= cursorUs)
        : operations.all.indexOf(selected)
      : rows.findIndex(({ operation }) => operation === id);
  return (
    <div class="column">
      {selected !== undefined && <Details app={app} operation={selected} />}
      <Blames app={app} />
      <div class="chips" role="group" aria-label="Order of the operations">
        <button
          type="button"
          class="chip"
          aria-pressed={!isByOrder}
          onClick={() => setByOrder(false)}
        >
          by time <span class="dim">{operations.all.length}</span>
        </button>
        {part !== undefined && (
          <button
            type="button"
            class="chip"
            aria-pressed={isByOrder}
            onClick={() => setByOrder(true)}
          >
            {app.named(orderTitle(part))} <span class="dim">{steps.length}</span>
          </button>
        )}
        {data.checked.length === 0 && <span class="dim">no check computed an order</span>}
      </div>
      <List
        label="Operations"
        count={rows?.length ?? operations.all.length}
        rowPx={rows === undefined ? ROW_PX : STEP_PX}
        current={current}
        row={(i) =>
          rows === undefined ? (
            <ByTime key={i} app={app} operation={operations.all[i]!} isCurrent={i === current} />
          ) : (
            <StepRow
              key={i}
              step={i + 1}
              operation={wordsIn(app, rows[i]!.operation)}
              state={app.named(rows[i]!.state)}
              isCurrent={i === current}
              choose={() => selectById(app, rows[i]!.operation)}
            />
          )
        }
      />
    </div>
  );
}

function orderTitle({ verdict, key }: NonNullable<Operation['checked']>): string {
  const kind = verdict === 'ok' ? 'linearization' : 'partial linearization';
  return key === '' ? kind : `${kind} of key ${key}`;
}

function Blames({ app }: { readonly app: RunApp }): VNode {
  const { operations } = app.model;
  return (
    <>
      {operations.blames.map((blame) => (
        <div key={`${blame.check} ${blame.key}`} class="card violation">
          <h2>
            Failed check: "{blame.check}"{blame.key !== '' && ` on key ${app.named(blame.key)}`}
          </h2>
          <p>{app.named(blame.reason)}</p>
          <OperationList
            operations={blame.involved}
            culprit={blame.culprit}
            wordsOf={(id) => wordsIn(app, id)}
            select={(id) => selectById(app, id)}
          />
        </div>
      ))}
    </>
  );
}

function wordsIn(app: RunApp, id: number): OperationWords {
  const { client = '', text = '', result = '' } = app.model.operations.get(id) ?? {};
  return {
    client: app.named(client),
    text: app.named(result === '' ? text : `${text} returns ${result}`),
  };
}

function selectById(app: RunApp, id: number): void {
  const operation = app.model.operations.get(id);
  if (operation !== undefined) app.selectOperation(operation);
}

function Details({
  app,
  operation,
}: {
  readonly app: RunApp;
  readonly operation: Operation;
}): VNode {
  const { client, text, result, status, fromUs, untilUs, checked, line } = operation;
  const { event } = line;
  const until = status === 'pending' ? 'the end' : clockText(untilUs, 1);
  const checkText = checked === undefined ? undefined : checkResultText(checked);
  return (
    <div class="card details-card">
      <h2>
        <span class="node-name">{app.named(client)}</span> {app.named(text)}
      </h2>
      <p>
        {result === '' ? statusText(status) : `returns ${app.named(result)}`}
        <span class="dim">
          {' '}
          from {clockText(fromUs, 1)} to {until}, {lengthText(untilUs - fromUs)}
        </span>
      </p>
      {checkText !== undefined && <p>{checkText}</p>}
      {event !== undefined && (
        <p class="actions">
          <button type="button" onClick={() => app.select(app.model.data.firstOf(event), 'Event')}>
            Event {event}
          </button>
        </p>
      )}
      <details>
        <summary class="dim">input, output and tags</summary>
        <FieldTable
          value={{ input: line.input, output: line.output, tags: line.tags }}
          named={(each) => app.named(each)}
        />
      </details>
    </div>
  );
}

function checkResultText({
  check,
  place,
  blame,
  verdict,
}: NonNullable<Operation['checked']>): string {
  if (blame === 'culprit') return `✗ ${check}: this operation cannot be linearized.`;
  if (blame === 'involved') return `${check}: this operation takes part in the violation.`;
  if (place !== undefined && verdict === 'ok')
    return `✓ ${check}: position ${place} in the linearization.`;
  if (place !== undefined) return `${check}: position ${place} in the partial linearization.`;
  if (verdict === 'ok') return `✓ ${check}: the linearization omits this operation.`;
  return `${check}: not in the longest partial linearization.`;
}

interface ByTimeProps {
  readonly app: RunApp;
  readonly operation: Operation;
  readonly isCurrent: boolean;
}

function ByTime({ app, operation, isCurrent }: ByTimeProps): VNode {
  const { client, fromUs, text, result, status, checked } = operation;
  const isConflicting =
    checked?.blame !== undefined || app.model.failure?.operations.has(operation.id) === true;
  return (
    <button
      type="button"
      class={`story-row${isConflicting ? ' mark-violation' : ''}`}
      aria-current={isCurrent ? 'true' : undefined}
      onClick={() => app.selectOperation(operation)}
    >
      <span class="story-time">{clockText(fromUs)}</span>
      <span class="story-mark">{isConflicting ? '✗' : ''}</span>
      <span class="story-text">
        <b>{app.named(client)}</b> {app.named(text)}{' '}
        {result === '' ? (
          <i class="dim">{statusText(status)}</i>
        ) : (
          <span class="dim">returns {app.named(result)}</span>
        )}
      </span>
    </button>
  );
}
