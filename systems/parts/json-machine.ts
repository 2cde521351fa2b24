import type { StateMachine } from '../../raft/index.ts';

/**
 * A replicated state machine whose whole state is one JSON value, which is also its snapshot. A
 * field of the state may also be a `Map` with string keys. Use one for keys that clients choose.
 */
export abstract class JsonMachine<State> implements StateMachine {
  state: State;
  private readonly mapFields: readonly string[];

  constructor(initial: State) {
    this.state = initial;
    this.mapFields = Object.entries(initial ?? {}).flatMap(([name, field]) =>
      field instanceof Map ? [name] : [],
    );
  }

  abstract doOp(request: never, index?: number): unknown;

  snapshot(): string {
    return JSON.stringify(this.convertMaps(this.state, Object.fromEntries));
  }

  restore(snapshot: string): void {
    this.state = this.convertMaps(
      JSON.parse(snapshot) as State,
      (record) => new Map(Object.entries(record)),
    );
    this.onRestore();
  }

  /** Called after a snapshot has replaced the state. Override it to rebuild derived data. */
  protected onRestore(): void {}

  private convertMaps(state: State, convert: (field: never) => unknown): State {
    return this.mapFields.reduce(
      (result, name) => ({ ...result, [name]: convert(state[name as keyof State] as never) }),
      state,
    );
  }
}

/**
 * Looks up a client's key where a contract prescribes a plain object instead of a `Map`. Unlike
 * `record[key]`, it does not find inherited properties such as `constructor`.
 */
export function ownValue<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
