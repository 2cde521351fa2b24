/**
 * Generates large histories of correct and faulty objects. Clients run in a closed loop, and their
 * calls, effects and returns are interleaved at random. The output is deterministic.
 */
import type { Operation, VersionedKvOperation } from '../../porcupine-ts/index.ts';

/** The size of a history to generate, and the anomalies to put in it. */
export interface WorkloadOptions {
  readonly operations: number;
  readonly clients: number;
  /** Number of keys in a versioned KV history. Default: 1. */
  readonly keys?: number;
  /**
   * If true, the history has one stale read. It comes after 90% of the operations, and returns a
   * value that is 200 writes old.
   */
  readonly faulty?: boolean;
  /** Percentage of puts whose reply is lost. Default: 0. */
  readonly maybePercent?: number;
}

type Flat = Operation<unknown, unknown>;

/** A client's pending operation. */
interface Task {
  readonly input: unknown;
  /** Applies the operation and returns its output. */
  readonly act: () => unknown;
}

/**
 * Generates equal shares of gets and puts. Half of the puts use the current version, and the others
 * use the last version that their client read.
 */
export function versionedKvHistory(options: WorkloadOptions): VersionedKvOperation[] {
  const random = xorshift(options.operations);
  const objects = Array.from({ length: options.keys ?? 1 }, (_, index) => ({
    key: index === 0 ? 'x' : `x${index}`,
    values: [''],
    seen: new Int32Array(options.clients),
  }));
  const anyObject = () => objects[objects.length === 1 ? 0 : random(objects.length)]!;
  const get = (client: number, isStale: boolean): Task => {
    const { key, values, seen } = anyObject();
    const act = () => {
      seen[client] = values.length - 1;
      const version = isStale ? Math.max(0, values.length - 201) : values.length - 1;
      return { value: values[version]!, version, err: version === 0 ? 'ErrNoKey' : 'OK' };
    };
    return { input: { op: 'get', key }, act };
  };
  const put = (client: number, number: number): Task => {
    const { key, values, seen } = anyObject();
    const version = random(2) === 0 ? values.length - 1 : seen[client]!;
    const value = `v${number}`;
    const isLost = random(100) < (options.maybePercent ?? 0);
    const act = () => {
      const current = values.length - 1;
      if (version === current) values.push(value);
      if (isLost) return { err: 'ErrMaybe' };
      if (version === current) return { err: 'OK' };
      return { err: current === 0 ? 'ErrNoKey' : 'ErrVersion' };
    };
    return { input: { op: 'put', key, value, version }, act };
  };
  const fault = options.faulty === true ? Math.floor(options.operations * 0.9) : Infinity;
  let isFaultDone = false;
  return closedLoop(options, random, (client, number) => {
    if (random(2) === 0) return put(client, number);
    const isStale = number >= fault && !isFaultDone;
    isFaultDone ||= isStale;
    return get(client, isStale);
  }) as VersionedKvOperation[];
}

/** Generates equal shares of reads and writes. All written values are distinct. */
export function registerHistory(options: WorkloadOptions): Flat[] {
  const random = xorshift(options.operations);
  const written: (string | null)[] = [null];
  const fault = options.faulty === true ? Math.floor(options.operations * 0.9) : Infinity;
  let isFaultDone = false;
  return closedLoop(options, random, (_client, number) => {
    if (random(2) === 0) {
      const value = `v${number}`;
      const act = () => {
        written.push(value);
        return {};
      };
      return { input: { op: 'write', key: 'x', value }, act };
    }
    const isStale = number >= fault && !isFaultDone;
    isFaultDone ||= isStale;
    const back = isStale ? 201 : 1;
    const act = () => ({ value: written[Math.max(0, written.length - back)]! });
    return { input: { op: 'read', key: 'x' }, act };
  });
}

/** Generates equal shares of gets and appends. All appended strings are distinct. */
export function appendHistory(options: WorkloadOptions): Flat[] {
  const random = xorshift(options.operations);
  const states = [''];
  const fault = options.faulty === true ? Math.floor(options.operations * 0.9) : Infinity;
  let isFaultDone = false;
  return closedLoop(options, random, (_client, number) => {
    if (random(2) === 0) {
      const value = `${number};`;
      const act = () => {
        states.push(states.at(-1)! + value);
        return {};
      };
      return { input: { op: 'append', key: 'x', value }, act };
    }
    const isStale = number >= fault && !isFaultDone;
    isFaultDone ||= isStale;
    const back = isStale ? 201 : 1;
    const act = () => ({ value: states[Math.max(0, states.length - back)]! });
    return { input: { op: 'get', key: 'x' }, act };
  });
}

function closedLoop(
  { operations, clients }: WorkloadOptions,
  random: (bound: number) => number,
  next: (client: number, number: number) => Task,
): Flat[] {
  const history: Flat[] = [];
  const open = new Map<number, { call: number; task: Task; output?: unknown }>();
  let called = 0;
  for (let clock = 0; history.length < operations; clock++) {
    const client = random(clients);
    const current = open.get(client);
    if (current === undefined) {
      if (called < operations) open.set(client, { call: clock, task: next(client, called++) });
    } else if (current.output === undefined) {
      current.output = current.task.act();
    } else {
      const { call, task, output } = current;
      history.push({ clientId: client, call, return: clock, input: task.input, output });
      open.delete(client);
    }
  }
  return history;
}

/**
 * Returns a 32-bit generator of random integers below `bound` (Marsaglia, "Xorshift RNGs", 2003).
 */
function xorshift(seed: number): (bound: number) => number {
  let state = Math.imul(seed + 1, 0x9e3779b1) | 1;
  return (bound) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % bound;
  };
}
