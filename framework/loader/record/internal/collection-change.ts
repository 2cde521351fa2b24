/** Records a call of a built-in method that changes a collection. */
import { captureValue } from '../../../common/value-text.ts';
import type { Location, Write } from '../../../definitions/recording/recording.ts';
import { entryOf, isPlainArray, keysWritten, type Access } from './collections.ts';
import type { StepRecorder } from './step-recorder.ts';

/** A call that is about to change a collection. */
export interface CollectionChange {
  readonly access: Access;
  readonly object: object;
  readonly args: readonly unknown[];
  readonly name: Location;
  readonly step: number;
  /** Receives the writes of the step. */
  readonly writes: Write[];
}

/** One call lists at most this many writes. */
const WRITES_MAX = 8;

/** Reads the old values, and returns the function that records the change after the call. */
export function prepareChange<Frame>(
  recorder: StepRecorder<Frame>,
  { access, object, args, name, step, writes }: CollectionChange,
): () => void {
  const { writers, state } = recorder;
  const { isOpen } = recorder.log;
  if (access === 'rearrange') {
    const old = isOpen ? captureValue(object).text : '';
    const isEmpty = (): boolean => isPlainArray(object) && object.length === 0;
    const wasEmpty = isEmpty();
    state?.compare(object, undefined);
    return () => {
      // Polling an empty queue does not change it.
      if (!wasEmpty || !isEmpty()) writers.rearrange(object, step);
      state?.compare(object, step);
      if (isOpen) writes.push({ ...recorder.write({ name }, object), old });
    };
  }
  const keys = keysWritten(access, object, args);
  const before = keys.map((key) => [key, entryOf(object, key)]);
  state?.compare(object, undefined, keys);
  return () => {
    state?.compare(object, step, keys);
    for (const [key, old] of before) {
      const value = entryOf(object, key);
      writers.write(object, key, value, step);
      if (access === 'append') writers.store(value, step);
      if (!isOpen || writes.length === WRITES_MAX) continue;
      const location =
        access === 'assign'
          ? { name: { ...name, name: `${name.name}.${String(key)}`, field: String(key) } }
          : { name, entry: { object, key } };
      writes.push(recorder.change(location, old, value));
    }
  };
}
