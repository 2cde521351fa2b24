import { describeCall } from '../explain/describe.ts';
import type { Model } from '../model/model.ts';
import { isRecord, TEXT } from '../model/shape.ts';

/** An input with a key that selects one of many objects. */
export type Keyed<I> = I & { readonly key: string };

/**
 * Turns the model of one object into a model of many objects, for example a register into a
 * key/value store. Each input carries the `key` of its object.
 *
 * A history of many objects is linearizable if and only if each object's history is (Herlihy & Wing
 * 1990, theorem 1). Each key is therefore checked separately with the original model's hooks,
 * including its exact algorithm. If that model partitions, its parts are kept within each key.
 *
 * @param model - the model of one object. It must be a plain object and must accept a `key` field.
 * @param name - name of the new model; default: the original name plus `-by-key`
 */
export function byKey<S, I, O>(
  model: Model<S, I, O>,
  name: string = `${model.name}-by-key`,
): Model<S, Keyed<I>, O> {
  return {
    // The cast is safe, because the model's functions accept inputs with an additional `key` field.
    ...(model as Model<S, Keyed<I>, O>),
    name,
    partitionKey: (input) => {
      const within = model.partitionKey?.(input);
      // The wrapped model has its own partition key (`within`), so combine it with `input.key`. Use
      // JSON, because plain concatenation would confuse "a" + "bc" with "ab" + "c".
      return within === undefined ? input.key : JSON.stringify([input.key, within]);
    },
    validate: (input, output) => {
      const key = isRecord(input) ? input['key'] : undefined;
      if (!TEXT.accepts(key)) {
        const got = key === undefined ? 'nothing' : JSON.stringify(key);
        return `input.key: expected ${TEXT.expected}, got ${got}`;
      }
      return model.validate?.(input, output);
    },
    describeOperation: (input, output) => {
      const what = describeCall(model, { input, output });
      return `${JSON.stringify(input.key)}: ${what}`;
    },
  };
}
