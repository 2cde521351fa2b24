/** Adapts a Raft written in Go to the contract of lab 3. */
import type {
  Apply,
  ApplyMessage,
  Command,
  MakeRaft,
  Persister,
  Raft,
  ServerState,
  StartResult,
} from '../../../raft/index.ts';
import type { Env } from '../../../sim/index.ts';
import { handlersOf } from './handlers.ts';
import { GoProcess, type Start } from './go-process.ts';
import type { Frame } from './node-instance.ts';
import { allowsSnapshots, type RaftFields } from './raft-fields/raft-fields.ts';
import { MemoryReader, type RaftProgram } from './raft-fields/memory-reader.ts';
import { GoRaftView } from './raft-fields/raft-view.ts';
import { decodeServiceSnapshot, encodeServiceSnapshot, saverOf } from './saver.ts';
import { decodeCommand, encodeCommand, decodeUtf8, utf8 } from './text.ts';

/** The error if one of Faultlab's services calls Start, and the call does not return at once. */
export const START_BLOCKED = 'Start waits for a lock';

export interface GoRaftOptions {
  /** False for the 2020 edition, whose Raft has no method for snapshots. Default: true. */
  readonly hasSnapshots?: boolean;
  /**
   * The struct fields in which the Raft stores its state. If undefined, Faultlab does not read the
   * servers' internal state.
   */
  readonly fields?: RaftFields | undefined;
  /** True if Raft may persist data of its own around the service's snapshot. Default: false. */
  readonly mayWrapSnapshot?: boolean;
  /** Called in a trial run for each server that starts, if its Raft's fields can be read. */
  readonly onStart?: (program: RaftProgram) => void;
}

/** Returns a factory for Raft servers that run a Go program below one of Faultlab's services. */
export function raftOf(start: Start, options: GoRaftOptions = {}): MakeRaft {
  const { fields, onStart, mayWrapSnapshot = false, hasSnapshots = true } = options;
  const make: MakeRaft = (env, peers, me, persister, apply): Raft => {
    const process = new GoProcess(env, start, {
      save: saverOf(persister, encodeServiceSnapshot),
      apply: (frame) => deliver(apply, frame, () => process.invoke('taken', 0, [])),
    });
    process.usePeers(peers);
    const ids = peers.map(({ id }) => id).join(' ');
    traceSnapshot(env, persister);
    const snapshot = decodeServiceSnapshot(persister.readSnapshot() ?? '');
    process.makeServer('raft', me, ids, persister.readState(), snapshot);
    const program = raftProgramOf(process, true);
    if (program !== undefined) onStart?.(program);
    // A trial run validates the fields, so it must not fail for a mere lack of persistence.
    const view = attachView(env, process, program, fields, onStart === undefined);
    const startInTime = (command: Command, done: (result: StartResult) => void): void =>
      process.invokeNonBlocking('start', [utf8(encodeCommand(command))], ({ parts: [numbers] }) => {
        const [index = 0, term = 0, isLeader] = numbers!.split(' ').map(Number);
        done({ index, term, isLeader: isLeader === 1 });
      });
    return {
      start(command): StartResult {
        let result: StartResult | undefined;
        startInTime(command, (returned) => void (result = returned));
        if (result !== undefined) return result;
        throw new Error(START_BLOCKED);
      },
      startInTime,
      getState: stateOf(process),
      snapshot(index, content): void {
        if (!hasSnapshots) return;
        if (!allowsSnapshots(fields)) view?.distrustLog();
        process.invoke('snapshot', index, [utf8(content)]);
      },
      handlers: handlersOf(process),
      ...viewMethod(view),
    };
  };
  return Object.assign(make, { isSynchronous: true, mayWrapSnapshot });
}

/** Writes to the trace that a server starts from a snapshot, if it does. */
export function traceSnapshot(env: Env, persister: Persister): void {
  if (persister.readSnapshot() !== undefined) env.log(() => 'starts from a persisted snapshot');
}

/**
 * Returns a function that calls the Go Raft's GetState. If that call blocks, the function returns
 * the result of the last call that finished.
 */
export function stateOf(process: GoProcess): () => ServerState {
  let last: ServerState = { term: 0, isLeader: false };
  return () => {
    process.invokeNonBlocking('state', [], ({ parts: [numbers] }) => {
      const [term = 0, isLeader] = numbers!.split(' ').map(Number);
      last = { term, isLeader: isLeader === 1 };
    });
    return last;
  };
}

/**
 * Returns access to the Raft struct of a running program, or undefined if it has none.
 * @param isServiceObserved true if Faultlab's own service runs above this Raft
 */
export function raftProgramOf(
  process: GoProcess,
  isServiceObserved: boolean,
): RaftProgram | undefined {
  const { shape, memory } = process;
  return shape && { shape, memory, lockWatcher: process, isServiceObserved };
}

/**
 * Creates an object that exposes a Go Raft's term, log and commit index to the invariant checks. It
 * reads them again whenever the program has run.
 */
export function attachView(
  env: Env,
  process: GoProcess,
  program: RaftProgram | undefined,
  fields: RaftFields | undefined,
  checksPromises: boolean = true,
): GoRaftView | undefined {
  if (program === undefined || fields === undefined) return undefined;
  const view = new GoRaftView(new MemoryReader(program), fields, program.isServiceObserved);
  if (env.incarnation > 1 && !fields.isValidAfterRestart) view.distrustLog();
  process.afterEntry = () => {
    view.refresh();
    if (view.inspection.isStale) view.showUnchecked();
  };
  process.onFailure = () => view.showUnchecked();
  if (checksPromises) process.onPromise = (method, outline) => view.promised(method, outline);
  return view;
}

/** Returns the optional `view` method of a {@link Raft}, to be spread into it. */
export function viewMethod(view: GoRaftView | undefined): Pick<Raft, 'view'> {
  return view === undefined ? {} : { view: () => view };
}

/** Passes a message from the program's applyCh to the service. */
function deliver(apply: Apply, { id, n, parts }: Frame, taken: () => void): void {
  const [snapshot, command] = parts;
  const message: ApplyMessage =
    command === undefined
      ? { kind: 'snapshot', index: n, term: id, snapshot: decodeUtf8(snapshot!) }
      : { kind: 'command', index: n, command: decodeCommand(decodeUtf8(command)) };
  void apply(message, taken);
}
