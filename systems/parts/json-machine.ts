import type { StateMachine } from '../../raft/index.ts';

/** A replicated state machine whose whole state is one JSON value, which is also its snapshot. */
export abstract class JsonMachine<State> implements StateMachine {
  state: State;

  constructor(initial: State) {
    this.state = initial;
  }

  abstract doOp(request: never, index?: number): unknown;

  snapshot(): string {
    return JSON.stringify(this.state);
  }

  restore(snapshot: string): void {
    this.state = JSON.parse(snapshot) as State;
    this.onRestore();
  }

  /** Called after a snapshot has replaced the state. Override it to rebuild derived data. */
  protected onRestore(): void {}
}
