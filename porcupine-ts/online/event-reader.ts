import { builtInOf } from '../model/built-in.ts';
import type { AnyModel } from '../model/model.ts';
import type { OperationShape } from '../model/shape.ts';
import { ResultReader } from '../reading/result-reader.ts';
import { canFillKey, noteWrite, WrittenValues } from '../reading/written-values.ts';

/** The number of latest written values that a bare result is compared with. */
const MAX_WRITTEN = 2048;
/** The maximum number of events that wait for the meaning of a lock operation without a result. */
const MAX_DELAYED = 1000;

interface DelayedEvent {
  readonly deliver: () => void;
  /** Set for the return of a lock operation that has no result. */
  readonly unclear: OperationShape | undefined;
}

/**
 * Reads the results of a history that is still being produced, with bounded memory.
 *
 * An acquire or release without a result has succeeded, unless others of its kind have a result.
 * Only later events can show that, so such a return and the events after it are delayed.
 */
export class EventReader {
  readonly results: ResultReader;
  private readonly written = new WrittenValues(MAX_WRITTEN);
  private readonly model: AnyModel;
  /** The keys for which a write has been called. */
  private readonly filledKeys = new Set<unknown>();
  private readonly needsWrites: boolean;
  private readonly withResults = new Set<OperationShape>();
  private readonly delayed: DelayedEvent[] = [];

  constructor(model: AnyModel) {
    this.model = model;
    this.results = new ResultReader(model, {
      isLenient: false,
      written: () => this.written,
      hasResults: (shape) => this.withResults.has(shape),
      mayHoldValue: ({ input }) => this.filledKeys.has(model.partitionKey?.(input)),
    });
    this.needsWrites = Object.values(builtInOf(model)?.shapes ?? {}).some(
      ({ result }) =>
        typeof result === 'object' && (result.bare === 'written' || result.bare === 'appended'),
    );
  }

  called(shape: OperationShape, input: unknown, deliver: () => void): void {
    if (this.needsWrites) noteWrite(this.written, shape, input);
    const { model } = this;
    if (builtInOf(model) !== undefined && canFillKey(model, shape, input))
      this.filledKeys.add(model.partitionKey?.(input));
    this.enqueue(deliver);
  }

  returned(shape: OperationShape, output: unknown, deliver: () => void): void {
    const isLock = shape.result === 'success';
    if (isLock && output !== undefined) this.withResults.add(shape);
    this.enqueue(deliver, isLock && output === undefined ? shape : undefined);
  }

  /** Calls `deliver` once all earlier events have been delivered, which is usually at once. */
  enqueue(deliver: () => void, unclear?: OperationShape): void {
    if (unclear === undefined && this.delayed.length === 0) return deliver();
    this.delayed.push({ deliver, unclear });
    this.flush(MAX_DELAYED);
  }

  /** Delivers the events whose meaning is clear, and further ones until `maxLeft` remain. */
  flush(maxLeft: number): void {
    const { delayed, withResults } = this;
    while (delayed.length > 0) {
      const { unclear } = delayed[0]!;
      if (unclear !== undefined && !withResults.has(unclear) && delayed.length <= maxLeft) return;
      delayed.shift()!.deliver();
    }
  }
}
