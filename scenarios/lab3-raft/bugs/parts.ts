import {
  raftOf,
  raftPorts,
  raftRules,
  type RaftLayers,
  type RaftPorts,
  type RaftRules,
} from '../../../raft/index.ts';
import type { KnownBug } from '../../../framework/definitions/define/known-bug.ts';

/** A known bug of lab 3, without the lab number. */
export type Entry = Omit<KnownBug, 'lab'>;

/**
 * A buggy Raft implementation. `layers` contains the implementation, and `seam` says which kind of
 * part was replaced to insert the bug: a protocol decision or an I/O function.
 */
export interface Wrong extends Pick<Entry, 'seam'> {
  readonly layers: Partial<RaftLayers>;
}

/** Returns the reference Raft with one protocol decision replaced, such as when to grant a vote. */
export const withRule = (rule: Partial<RaftRules>): Wrong => ({
  seam: 'rule',
  layers: { makeRaft: raftOf({ rules: { ...raftRules, ...rule }, ports: raftPorts }) },
});

/** Returns the reference Raft with one port (an I/O or timing function) replaced. */
export const withPort = (port: Partial<RaftPorts>): Wrong => ({
  seam: 'port',
  layers: { makeRaft: raftOf({ rules: raftRules, ports: { ...raftPorts, ...port } }) },
});
