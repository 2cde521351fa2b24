import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import type { Decision } from '../model/decision.ts';
import { expectedValueOf, textOfValue, type ValueEffect, writtenValueOf } from './unique-values.ts';
import { formatValue, OperationPhrases } from './operation-phrases.ts';

/** A completed operation, and a value that the register held at some point during it. */
interface Observation {
  readonly operation: number;
  readonly call: number;
  readonly value: unknown;
}

/**
 * A placeholder that is unequal to every register value. It is recorded as the value that a
 * successful compare-and-set observed. For example, during a compare-and-set from 1 to 2, the
 * register held both 1 and 2. Any value that a later read returns differs from at least one of the
 * two, and the placeholder expresses that.
 */
const ANOTHER = Symbol('another value');

/**
 * Looks for a stale read, which is a read of a value that had already been replaced. For example,
 * operation A observes 1, and a later operation B observes 2. B is stale if no write of 2 was in
 * progress at any time from A's call to B's return.
 *
 * A stale read proves that the history is not linearizable, even if values repeat. Returns
 * undefined if there is no stale read, in which case the history may still be illegal.
 */
export function findStaleValue<I, O>(
  part: Part<I, O>,
  initial: unknown,
  effectOf: (operation: Operation<I, O>) => ValueEffect,
): Decision | undefined {
  const effects = part.operations.map(effectOf);
  const { entries, operationCount, callAt, returnAt } = part.timeline;
  /**
   * For each value, the latest return time among the writes of that value that have been called so
   * far. The initial value counts as written at time -1.
   */
  const writtenUntil = new Map<unknown, number>([[initial, -1]]);
  const observations = new LatestObservations();
  /**
   * Maps each operation X that is in progress to the latest operation that returned before X was
   * called and that observed a different value than X did.
   */
  const before = new Map<number, Observation>();
  for (const entry of entries) {
    const operation = entry % operationCount;
    const effect = effects[operation]!;
    const wanted = expectedValueOf(effect);
    const written = writtenValueOf(effect);
    if (entry < operationCount) {
      if (written !== undefined) {
        const until = writtenUntil.get(written.written) ?? -1;
        writtenUntil.set(written.written, Math.max(until, returnAt[operation]!));
      }
      const observation = wanted && observations.otherThan(wanted.found);
      if (observation !== undefined) before.set(operation, observation);
      continue;
    }
    const observation = before.get(operation);
    before.delete(operation);
    if (wanted && observation && (writtenUntil.get(wanted.found) ?? -1) < observation.call) {
      return explainStaleRead(part, effects, operation, observation);
    }
    const value = observedValueOf(effect);
    if (value !== undefined) observations.add({ operation, call: callAt[operation]!, value });
  }
  return undefined;
}

/** Returns a value that the register held during the operation, or undefined if none is known. */
function observedValueOf(effect: ValueEffect): unknown {
  if (effect.kind === 'cas') return effect.held === true ? ANOTHER : undefined;
  return effect.kind === 'nothing' ? undefined : effect.value;
}

/**
 * Finds the most recently called operation that observed a register value other than a given one.
 * Two stored observations are enough for this: the most recent one, and the most recent one whose
 * value differs from it.
 */
class LatestObservations {
  private last: Observation | undefined;
  private other: Observation | undefined;

  add(observation: Observation): void {
    const { last, other } = this;
    if (last === undefined || observation.call > last.call) {
      this.last = observation;
      if (last?.value !== observation.value) this.other = last;
    } else if (observation.value !== last.value && observation.call > (other?.call ?? -1))
      this.other = observation;
  }

  otherThan(value: unknown): Observation | undefined {
    return this.last?.value === value ? this.other : this.last;
  }
}

function explainStaleRead(
  part: Part<unknown, unknown>,
  effects: readonly ValueEffect[],
  culprit: number,
  observation: Observation,
): Decision {
  const wording = new OperationPhrases(part, (operation) => textOfValue(effects[operation]!));
  const earlier = observation.operation;
  const staleValue = formatValue(expectedValueOf(effects[culprit]!)!.found);
  const clientSawStaleValue = `${wording.did(culprit)} (${wording.calledAt(culprit)})`;
  const callAndReturnTimes = `${wording.calledAt(earlier)}, ${wording.returnedAt(earlier)}`;
  const clientSawNewerValue = `${wording.did(earlier)} (${callAndReturnTimes})`;
  const [startTime, endTime] = [wording.callStamp(earlier), wording.returnStamp(culprit)];
  return {
    verdict: 'illegal',
    kind: 'state read after it was replaced',
    reason:
      `${wording.keyPrefix}${clientSawStaleValue} after ${clientSawNewerValue}, ` +
      `but no write of ${staleValue} was in progress between time ${startTime} and time ${endTime}`,
    culprit,
    operations: [earlier, culprit],
  };
}
