import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { FieldTable } from '../parts/field-table.tsx';
import { List } from '../parts/list.tsx';
import { OperationList, STEP_PX, StepRow, type OperationWords } from '../parts/operations.tsx';
import type { HistoryApp } from './history-app.ts';
import { keyText, placeWords, stateAt, stateText, whenText } from './history-words.ts';

/** The tab that shows the violation, the selected operation and the steps of the linearization. */
export function StepsPanel({ app }: { readonly app: HistoryApp }): VNode {
  const state = useStore(app.store, 'part', 'isOnly', 'order', 'step', 'selected');
  const { part, isOnly, step } = state;
  const { data, shown } = app;
  if (data.length === 0) {
    return <p class="empty">This history has no operations, so there is nothing to check.</p>;
  }
  const hasTransactions = data.about.levels?.verdicts['strict-serializable'] !== undefined;
  if (hasTransactions) return <TransactionPanel app={app} />;
  const verdict = data.verdicts[part];
  const count = data.keys.length;
  return (
    <div class="column steps">
      {count > 1 && (
        <div class="chips">
          <span>
            key <b>{keyText(data.keys[part])}</b>{' '}
            <span class="dim">
              {part + 1} of {count}
            </span>
          </span>
          <button
            type="button"
            class="chip"
            aria-pressed={isOnly}
            title="Show only the operations of this key (k)"
            onClick={() => app.store.set({ isOnly: !isOnly, scroll: 0 })}
          >
            only this key
          </button>
        </div>
      )}
      <div class="cards">
        {verdict === 'illegal' && <ViolationCard app={app} />}
        {verdict === 'unknown' && <UndecidedCard app={app} />}
        {data.about.unchecked !== undefined && (
          <section class="card undecided" aria-label="Not checked">
            <p>{data.about.unchecked}</p>
          </section>
        )}
        {shown !== undefined && step === shown.order.operations.length && verdict !== 'ok' && (
          <StuckCard app={app} />
        )}
        <SelectionCard app={app} />
      </div>
      <OrderChoice app={app} />
      {shown !== undefined && (
        <List
          label="Steps of the linearization"
          count={shown.order.operations.length + 1}
          rowPx={STEP_PX}
          current={step}
          row={(i) => {
            const operation = shown.order.operations[i - 1];
            return (
              <StepRow
                key={i}
                step={i}
                operation={operation === undefined ? undefined : wordsIn(app, operation)}
                state={stateText(stateAt(app, i))}
                isCurrent={i === step}
                choose={() => app.goTo(i)}
              />
            );
          }}
        />
      )}
    </div>
  );
}

/** Shows the selected transaction. A history of transactions has no linearization to list. */
function TransactionPanel({ app }: { readonly app: HistoryApp }): VNode {
  useStore(app.store, 'selected');
  return (
    <div class="column steps">
      <div class="cards">
        <SelectionCard app={app} />
      </div>
      <p class="empty">No order is shown for transactions. The Levels tab has their anomalies.</p>
    </div>
  );
}

function ViolationCard({ app }: { readonly app: HistoryApp }): VNode | null {
  const { part } = app.state;
  const violation = app.data.violationOf(part);
  if (violation === undefined) return null;
  const { culprit, involved, kind, reason } = violation;
  const core = app.coreOf(part);
  const listed = core?.operations ?? involved;
  const title =
    listed.length === 1
      ? 'This result is impossible'
      : `These ${listed.length} results contradict each other`;
  return (
    <section class="card violation" aria-label="Violation">
      <h2>✗ {kind}</h2>
      <p>{reason}</p>
      {core === undefined ? (
        <h3>Operations involved</h3>
      ) : (
        <h3>
          {title}
          {!core.isMinimal && ' (a smaller set may exist)'}
        </h3>
      )}
      <Operations app={app} operations={listed} culprit={culprit} />
      {core !== undefined && core.relaxed > 0 && (
        <p class="dim">
          This holds regardless of whether and when{' '}
          {core.relaxed === 1 ? '1 other operation' : `${core.relaxed} other operations`} took
          effect.
        </p>
      )}
    </section>
  );
}

function UndecidedCard({ app }: { readonly app: HistoryApp }): VNode {
  const why = app.data.about.undecided ?? 'The search did not finish';
  return (
    <section class="card undecided" aria-label="Undecided">
      <h2 class="odd">? undecided</h2>
      <p>
        {why}. This is not a pass.{' '}
        {app.shown === undefined
          ? 'No valid order was found.'
          : 'The longest valid order is below.'}
      </p>
    </section>
  );
}

/** Lists the operations that cannot extend the partial linearization. */
function StuckCard({ app }: { readonly app: HistoryApp }): VNode {
  const { shown, state } = app;
  const stuck = shown?.order.stuck ?? [];
  const count = shown?.order.operations.length ?? 0;
  return (
    <section class="card stuck" aria-label="Operations that cannot come next">
      <h3>
        {count === 0 ? 'At the start' : `After ${count} operations`} the state is{' '}
        {stateText(stateAt(app, state.step))}
      </h3>
      {stuck.length === 0 ? (
        <p>The search found no operation with an impossible result here.</p>
      ) : (
        <>
          <p>
            {stuck.length === 1
              ? 'This operation cannot'
              : `These ${stuck.length} operations cannot`}{' '}
            come next:
          </p>
          <Operations app={app} operations={stuck} culprit={-1} />
        </>
      )}
    </section>
  );
}

interface OperationsProps {
  readonly app: HistoryApp;
  readonly operations: readonly number[];
  readonly culprit: number;
}

function Operations({ app, ...about }: OperationsProps): VNode {
  const wordsOf = (operation: number): OperationWords => wordsIn(app, operation);
  return <OperationList {...about} wordsOf={wordsOf} select={(it) => app.select(it)} />;
}

function wordsIn({ data }: HistoryApp, operation: number): OperationWords {
  const { [operation]: line } = data.line;
  return { client: data.clientOf(operation), text: data.textOf(operation), line: line ?? 0 };
}

/**
 * Shows the details of the selected operation. If none is selected, it shows the operation at the
 * current step of the linearization.
 */
function SelectionCard({ app }: { readonly app: HistoryApp }): VNode | null {
  const { selected } = app.state;
  const { data } = app;
  const operation = selected >= 0 ? selected : app.current;
  if (operation < 0) return null;
  const place = app.shown?.placeOf[operation] ?? 0;
  const more = data.moreOf(operation);
  const isHere = data.partOf[operation] === app.state.part;
  return (
    <section class="card" aria-label="Operation">
      <h2 class="long">{data.textOf(operation)}</h2>
      <p class="dim">
        client <b>{data.clientOf(operation)}</b>, line {data.line[operation]}
        <br />
        {whenText(app, operation)}
      </p>
      <p>{placeWords(app, operation)}</p>
      {place > 0 && isHere && (
        <dl class="change">
          <dt>before</dt>
          <dd>{stateText(stateAt(app, place - 1))}</dd>
          <dt>after</dt>
          <dd>{stateText(stateAt(app, place))}</dd>
        </dl>
      )}
      {more !== '' && <FieldTable value={parsed(more)} />}
    </section>
  );
}

/** Parses an operation's metadata. Returns the text unchanged if it was truncated. */
function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return json;
  }
}

/** Shows the length of the linearization, and buttons to switch between partial ones. */
function OrderChoice({ app }: { readonly app: HistoryApp }): VNode | null {
  const { part, order } = app.state;
  const { data, shown } = app;
  if (shown === undefined) return null;
  const orders = data.ordersOf(part);
  const length = shown.order.operations.length;
  const what = data.verdicts[part] === 'ok' ? 'Linearization' : 'Partial linearization';
  const all = data.partOf.reduce((sum, other) => sum + (other === part ? 1 : 0), 0);
  return (
    <div class="chips order-choice">
      <span>
        {what}{' '}
        <span class="dim">
          with {length} of {all} operations
        </span>
      </span>
      {orders.length > 1 && (
        <span class="buttons">
          <button
            type="button"
            aria-label="Longer partial linearization"
            disabled={order === 0}
            onClick={() => app.showOrder(order - 1)}
          >
            ‹
          </button>
          <span class="dim">
            {order + 1} of {orders.length}
          </span>
          <button
            type="button"
            aria-label="Shorter partial linearization"
            title="Next partial linearization (o)"
            disabled={order === orders.length - 1}
            onClick={() => app.showOrder(order + 1)}
          >
            ›
          </button>
        </span>
      )}
    </div>
  );
}
