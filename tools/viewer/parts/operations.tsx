import type { VNode } from 'preact';

/** The maximum number of operations to list. For the rest, only their number is shown. */
const LISTED = 12;

/** The description of a client operation. */
export interface OperationWords {
  readonly client: string;
  readonly text: string;
  /** The operation's line in the history file. */
  readonly line?: number;
}

interface OperationListProps {
  /** The IDs of the operations. */
  readonly operations: readonly number[];
  /** The ID of the operation that exposes the violation, which is highlighted, or -1 for none. */
  readonly culprit: number;
  readonly wordsOf: (operation: number) => OperationWords;
  readonly select: (operation: number) => void;
}

/** A list of operations, each with a button that selects it. */
export function OperationList(props: OperationListProps): VNode {
  const { operations, culprit, wordsOf, select } = props;
  return (
    <ul class="operation-list">
      {operations.slice(0, LISTED).map((operation) => {
        const { client, text, line } = wordsOf(operation);
        return (
          <li key={operation}>
            <button type="button" class="link" onClick={() => select(operation)}>
              {operation === culprit && <b class="bad">✗ </b>}
              <b>{client}</b> {shortText(text)}
            </button>{' '}
            {line !== undefined && <span class="dim line-number">line {line}</span>}
          </li>
        );
      })}
      {operations.length > LISTED && <li class="dim">and {operations.length - LISTED} more</li>}
    </ul>
  );
}

/** The height of a {@link StepRow}, in px. */
export const STEP_PX = 40;

interface StepRowProps {
  readonly step: number;
  /** The operation applied in this step. Undefined for the row that shows the initial state. */
  readonly operation: OperationWords | undefined;
  /** The model's state after the operation. */
  readonly state: string;
  readonly isCurrent: boolean;
  readonly choose: () => void;
}

/** One step of a linearization: an operation and the state after it. */
export function StepRow({ step, operation, state, isCurrent, choose }: StepRowProps): VNode {
  return (
    <button
      type="button"
      class="step-row"
      aria-current={isCurrent ? 'step' : undefined}
      onClick={choose}
    >
      <span class="story-time">{step}</span>
      <span class="story-text">
        {operation === undefined ? (
          <span class="dim">before any operation</span>
        ) : (
          <>
            <b>{operation.client}</b> {shortText(operation.text)}
          </>
        )}
      </span>
      <span class="step-state story-text">{state}</span>
    </button>
  );
}

function shortText(text: string): string {
  return text.length <= 160 ? text : `${text.slice(0, 90)} … ${text.slice(-60)}`;
}
