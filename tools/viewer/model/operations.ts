import { byName } from '../../../framework/common/lists.ts';
import { callText, valueText } from '../../../framework/common/value-text.ts';
import type { HistoryLine } from '../../../framework/definitions/define/history.ts';
import type { RunData } from './run-data.ts';

/** The result of a consistency check, such as the linearizability check, for one operation. */
export interface CheckResult {
  readonly check: string;
  /** The index of the history's partition, usually one per key, that contains the operation. */
  readonly part: number;
  readonly key: string;
  readonly verdict: 'ok' | 'illegal' | 'unknown';
  /**
   * The operation's position in the linearization, from 1. Undefined if the linearization omits it.
   */
  readonly place?: number;
  /**
   * The operation's part in a violation: `culprit` if the violation becomes visible at this
   * operation, or `involved` if the violation's explanation mentions it.
   */
  readonly blame?: 'culprit' | 'involved';
}

/** One operation of a client. */
export interface Operation {
  readonly id: number;
  readonly client: string;
  readonly fromUs: number;
  /** The time at which the operation returned, or the end of the run if it never did. */
  readonly untilUs: number;
  readonly status: HistoryLine['status'];
  /** The operation's input as text, such as `put {key:k1}`. `result` is its output. */
  readonly text: string;
  readonly result: string;
  readonly line: HistoryLine;
  readonly checked?: CheckResult;
}

/** Describes an operation without a result. A check may end a run before it records the result. */
export function statusText(status: Operation['status']): string {
  return status === 'pending' ? 'no result recorded' : status;
}

/** A violation that a check found in the history. */
export interface Blame {
  readonly check: string;
  readonly key: string;
  readonly reason: string;
  /** The ID of the operation at which the violation becomes visible. */
  readonly culprit: number;
  /** The IDs of all operations that the violation's explanation (`reason`) mentions. */
  readonly involved: readonly number[];
}

/** One operation of a linearization, and the model's state after it. */
export interface Step {
  readonly operation: number;
  readonly state: string;
}

/** The client operations of a run. */
export class Operations {
  /** All operations, in the order in which they started. */
  readonly all: readonly Operation[];
  readonly clients: readonly string[];
  readonly blames: readonly Blame[];
  private readonly byId: Map<number, Operation>;
  private readonly data: RunData;

  constructor(data: RunData) {
    this.data = data;
    const checked = checkResults(data);
    this.all = data.history.map((line): Operation => {
      const found = checked.get(line.id);
      return {
        id: line.id,
        client: line.client,
        fromUs: line.invokedUs,
        untilUs: line.completedUs ?? data.endUs,
        status: line.status,
        text: line.label ?? callText(line.input),
        result: line.output === undefined ? '' : valueText(line.output),
        line,
        ...(found === undefined ? {} : { checked: found }),
      };
    });
    this.byId = new Map(this.all.map((operation) => [operation.id, operation]));
    this.clients = [...new Set(this.all.map(({ client }) => client))].toSorted(byName);
    this.blames = blamesOf(data);
  }

  get(id: number): Operation | undefined {
    return this.byId.get(id);
  }

  /** Returns the operation that `client` started or finished during `event`, if any. */
  ofEvent(event: number, client: string): Operation | undefined {
    const at = this.data.timeUs[this.data.firstOf(event)] ?? -1;
    return this.all.find((operation) => {
      if (operation.client !== client) return false;
      return operation.line.event === event || operation.fromUs === at;
    });
  }

  /** Returns the longest linearization found for the history partition that `result` belongs to. */
  stepsOf(result: CheckResult): Step[] {
    const checked = this.data.checked.find(({ check }) => check === result.check);
    const part = checked?.info.parts[result.part];
    const order = part?.partialLinearizations[0];
    if (checked === undefined || part === undefined || order === undefined) return [];
    return order.operations.map((index, i) => ({
      operation: checked.ids[index] ?? -1,
      state: part.states[order.states[i] ?? 0] ?? '',
    }));
  }
}

/** Rounds the numbers in a string to three decimals, except for times in seconds. */
export function roundNumbers(text: string): string {
  return text.replaceAll(/\d+\.\d{4,}\b(?! s\b)/g, (number) =>
    String(Number(Number(number).toFixed(3))),
  );
}

function checkResults(data: RunData): Map<number, CheckResult> {
  const found = new Map<number, CheckResult>();
  for (const { check, info, ids } of data.checked) {
    for (const [
      part,
      { key = '', operations, verdict, violation, ...rest },
    ] of info.parts.entries()) {
      const places = new Map<number, number>();
      const [order] = rest.partialLinearizations;
      for (const [i, index] of (order?.operations ?? []).entries()) places.set(index, i + 1);
      const involved = new Set(violation?.operations);
      for (const index of operations) {
        const place = places.get(index);
        const blame =
          index === violation?.operation ? 'culprit' : involved.has(index) ? 'involved' : undefined;
        found.set(ids[index] ?? -1, {
          check,
          part,
          key,
          verdict,
          ...(place === undefined ? {} : { place }),
          ...(blame === undefined ? {} : { blame }),
        });
      }
    }
  }
  return found;
}

function blamesOf(data: RunData): Blame[] {
  return data.checked.flatMap(({ check, info, ids }) =>
    info.parts.flatMap(({ key = '', violation }): Blame[] => {
      if (violation === undefined) return [];
      const { reason, operation, operations } = violation;
      const idOf = (index: number): number => ids[index] ?? -1;
      return [{ check, key, reason, culprit: idOf(operation), involved: operations.map(idOf) }];
    }),
  );
}

/**
 * Assigns time intervals to numbered lines (tracks), so that no two intervals on a line overlap.
 * Uses as few lines as possible.
 */
export function tracksOf(
  spans: readonly { readonly fromUs: number; readonly untilUs: number }[],
): number[] {
  const ends: number[] = [];
  return spans.map(({ fromUs, untilUs }) => {
    const free = ends.findIndex((end) => end <= fromUs);
    const track = free < 0 ? ends.length : free;
    // Count an empty interval as 1 µs long, so that another one is not drawn on top of it.
    ends[track] = Math.max(untilUs, fromUs + 1);
    return track;
  });
}
