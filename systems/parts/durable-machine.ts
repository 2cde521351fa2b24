/** Keeps a state machine on the disk of a single node. */
import type { StateMachine } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';

const STATE = 'state';
/** The file with one line per change of a {@link GrowingMachine}. */
const CHANGES = 'changes';

/**
 * A state machine whose state only grows. A single node appends each change to a file that it never
 * compacts, because saving the whole state would make each request costlier than the last.
 */
export abstract class GrowingMachine<Change> implements StateMachine {
  /** Called with each change that a request makes. */
  onChange: (change: Change) => void = () => {};

  abstract doOp(request: never): unknown;
  abstract snapshot(): string;
  abstract restore(snapshot: string): void;
  /** Makes a change, which is plain JSON, to the state. */
  abstract apply(change: Change): void;

  /** Applies a request's change, and has it saved. A request may make at most one. */
  protected change(change: Change): void {
    this.apply(change);
    this.onChange(change);
  }
}

type Execute = (request: unknown) => unknown;

/** Restores a machine from disk, and returns a function that executes a request durably. */
export function makeDurable(env: Env, machine: StateMachine): Execute {
  return machine instanceof GrowingMachine
    ? savingChanges(env, machine)
    : savingState(env, machine);
}

function savingState({ disk }: Env, machine: StateMachine): Execute {
  let saved = disk.read(STATE);
  if (saved !== undefined) machine.restore(String(saved));
  return (request) => {
    const result = machine.doOp(request);
    const state = machine.snapshot();
    if (state !== saved) disk.save(STATE, (saved = state));
    return result;
  };
}

function savingChanges({ disk }: Env, machine: GrowingMachine<unknown>): Execute {
  const lines = String(disk.read(CHANGES) ?? '').split('\n');
  for (const line of lines.slice(0, -1)) machine.apply(JSON.parse(line));
  machine.onChange = (change) => disk.saveAtEnd(CHANGES, `${JSON.stringify(change)}\n`);
  return (request) => machine.doOp(request as never);
}
