import type { MakeRaft, Raft } from '../contract.ts';
import { synchronous } from '../factory.ts';

/** Wraps a Raft so that it exposes no `view`, like a black-box implementation. */
export function closedRaft(
  make: MakeRaft,
  change: (raft: Raft) => Partial<Raft> = () => ({}),
): MakeRaft {
  const makeClosed: MakeRaft = (...args) => {
    const raft = make(...args);
    return {
      start: (command) => raft.start(command),
      getState: () => raft.getState(),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      handlers: raft.handlers,
      ...change(raft),
    };
  };
  return synchronous(makeClosed, make.isSynchronous === true);
}
