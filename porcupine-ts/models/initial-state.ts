import { HistoryError } from '../history/history-error.ts';
import { INITIAL_CLIENT, type Operation } from '../history/operation.ts';
import type { AnyModel } from '../model/model.ts';
import { isRecord } from '../model/shape.ts';
import { models } from './index.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The input and output of an operation that sets up an initial state. */
type Step = readonly [input: Fields, output: Fields];

const one =
  (op: string) =>
  (value: unknown): Step[] => [[{ op, value }, {}]];
const all =
  (op: string) =>
  (state: unknown): Step[] =>
    (Array.isArray(state) ? state : [state]).map((value): Step => [{ op, value }, {}]);
const versions = (state: unknown): Step[] => {
  const { value = '', version = 1 } = isRecord(state) ? state : { value: state };
  return Array.from({ length: Number(version) }, (_, number): Step => {
    return [{ op: 'put', value, version: number }, { err: 'OK' }];
  });
};

/**
 * For each built-in model, a function that returns the operations which take an object from the
 * model's default state to the given state.
 */
const STEPS: Readonly<Record<string, (state: unknown) => Step[]>> = {
  register: one('write'),
  'cas-register': one('write'),
  'write-once-register': (value) => [[{ op: 'write', value }, { ok: true }]],
  append: one('put'),
  'append-list': all('append'),
  log: all('append'),
  set: all('add'),
  queue: all('enqueue'),
  counter: (delta) => [[{ op: 'add', delta }, {}]],
  lock: (owner) => [[{ op: 'acquire', owner }, {}]],
  mutex: (state) => (state === false || state === 'free' ? [] : [[{ op: 'acquire' }, {}]]),
  'versioned-kv': versions,
  'versioned-kv-lab': versions,
};

/** Looks a key up in an object of states. The name `x` also matches Jepsen's keyword `:x`. */
export function stateOfKey(states: object, key: unknown): unknown {
  const names = [String(key), String(key).replace(/^:/, '')];
  const name = names.find((candidate) => Object.hasOwn(states, candidate));
  return name === undefined ? undefined : (states as Fields)[name];
}

/**
 * Prepends operations that bring the history's objects into a given initial state, so that the
 * exact algorithms can check a history that starts mid-run.
 *
 * @param state - the state of every object (null for none), or an object of states by key. A
 * versioned key's state is `{value, version}`.
 * @returns undefined for a custom model, which should define its own `init`
 * @throws HistoryError if the state is not valid for the model
 */
export function startingFrom(
  model: AnyModel,
  history: readonly Operation<unknown, unknown>[],
  state: unknown,
): Operation<unknown, unknown>[] | undefined {
  if (models[model.name] !== model) return undefined;
  const field = model.name === 'lock' ? 'name' : 'key';
  const keys = new Set(history.map(({ input }) => (input as Fields)[field]));
  const isByKey = isRecord(state) && typeof state['version'] !== 'number';
  const steps = [...keys].flatMap((key) => {
    const own = isByKey ? stateOfKey(state, key) : state;
    if (own === undefined || own === null) return [];
    return STEPS[model.name]!(own).map(([input, output]): Step => {
      return [key === undefined ? input : { ...input, [field]: key }, output];
    });
  });
  for (const [input] of steps) {
    const problem = model.validate?.(input, undefined);
    if (problem !== undefined)
      throw new HistoryError(problem.replace(/^input\.\w+/, 'initial state'));
  }
  const first = history.reduce((least, { call }) => Math.min(least, call), Infinity);
  // Choose the time step between the added setup operations. It is normally 1, but must grow with
  // the first timestamp, because subtracting 1 does not change a very large double.
  const distance = Math.max(1, Math.abs(first) / 2 ** 50);
  const before = steps.map(([input, output], index): Operation<unknown, unknown> => {
    const stamp = first - (steps.length - index) * distance;
    return {
      clientId: INITIAL_CLIENT,
      input,
      output,
      call: stamp,
      return: stamp,
      metadata: { line: 0 },
    };
  });
  return [...before, ...history];
}
