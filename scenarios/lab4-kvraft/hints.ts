import type { Hint } from '../../framework/pack/pack.ts';
import { labHints } from '../handout-rules.ts';

const PERSIST = ['TestPersistPartitionUnreliableLinearizable4B'];

/** Debugging hints that are shown when a check of the replicated service fails. */
export const hints: readonly Hint[] = labHints([
  {
    checks: [
      "an inc request returns the counter's new value",
      'a request returns the result of its own log entry',
      'equal requests get separate results',
      'a request that has been applied returns its result',
      'each inc request returns a different value',
      'a request that was reported as rejected is never applied',
    ],
    guarantee:
      'Submit returns the result of its own request, or reports that the server is not the leader',
    source: 'lab 4A',
    part: '4A',
    tests: ['TestBasic4A', 'TestConcurrent4A', 'TestLeaderPartition4A'],
  },
  {
    checks: [
      'requests are applied in log order',
      'every server executes each request once',
      'all replicas compute the same result for each request',
      'all replicas converge to the same value',
    ],
    guarantee: 'all replicas apply the same requests in the same order, exactly once',
    source: 'Raft §2 "replicated state machines"',
    part: '4A',
    tests: ['TestConcurrent4A', 'TestRestartReplay4A', 'TestSnapshot4C'],
  },
  {
    checks: [
      'a request that only a minority received is not applied',
      'a minority partition completes no request',
      'a leader without a majority completes no request',
      'a deposed leader returns an error for its pending requests',
    ],
    guarantee: 'a leader without a majority completes no requests, not even reads',
    source: 'lab 4A, Raft §8',
    part: '4A',
    tests: ['TestLeaderPartition4A', 'TestOnePartition4B'],
  },
  {
    checks: [
      'the version counts the puts',
      'a get returns the value that was put',
      'every put succeeds',
    ],
    guarantee: 'a put that returned OK was applied exactly once, and later gets observe it',
    source: 'lab 4B',
    part: '4B',
    tests: ['TestBasic4B', ...PERSIST],
  },
  {
    checks: ['the history is linearizable'],
    guarantee: 'Linearizability: each operation takes effect once, between its call and its return',
    source: 'Herlihy and Wing 1990; Raft §8',
    part: '4B',
    tests: PERSIST,
  },
  {
    checks: ['a rejected put has no effect', 'a put with the current version is accepted'],
    guarantee: 'any error other than ErrMaybe means that nothing was written',
    source: 'lab 4B',
    part: '4B',
    tests: PERSIST,
  },
  {
    checks: [
      'all requests return within 11 s of a shutdown',
      'a deposed leader returns from its pending requests',
      'a server that is not the leader rejects a request',
      'a deposed leader returns from all pending requests within 1 s',
      'pending requests complete after the partition has healed',
      'a request is applied within 10 s',
    ],
    guarantee: 'every Submit returns once the server can determine the outcome of the request',
    source: 'lab 4A',
    part: '4A',
    tests: ['TestShutdown4A', 'TestRestartSubmit4A', 'TestLeaderPartition4A'],
  },
  {
    checks: [
      'the run finishes',
      'a majority serves requests',
      'all clients finish after the faults have ended',
    ],
    guarantee: 'every operation returns as long as a majority of the servers is up',
    source: 'lab 4B',
    part: '4B',
    tests: ['TestBasic4B', 'TestOnePartition4B'],
  },
  {
    checks: ['puts are fast enough'],
    guarantee:
      'requests do not wait for the next heartbeat, so at least three sequential requests ' +
      'complete per heartbeat interval',
    source: 'lab 4B: TestSpeed4B',
    part: '4B',
    tests: ['TestSpeed4B', 'TestSpeed4C'],
  },
  {
    checks: [
      'the work per request does not grow over time',
      'a finished request leaves no task or timer running',
      'memory use does not grow with the number of requests',
    ],
    guarantee: 'a server releases all resources for a request when it replies',
    source: 'lab 4A',
    part: '4A',
    tests: ['TestSpeed4B'],
  },
  {
    checks: [
      'snapshots are taken when they are due',
      'a snapshot stays within its size limit',
      'no snapshot is taken while snapshots are disabled',
    ],
    guarantee: "snapshots keep the log below maxraftstate and contain only the service's state",
    source: 'Raft §7, lab 4C',
    part: '4C',
    tests: ['TestSnapshotRPC4C', 'TestSnapshotSize4C'],
  },
  {
    checks: ['doOp modifies neither its request nor an earlier result'],
    guarantee: 'requests and results do not change once they have been handed over',
    source: 'lab 4B: the state machine',
    part: '4B',
    tests: [],
  },
  {
    checks: ['a clerk does not wait forever for one server'],
    guarantee: 'a clerk finds the majority, even if one server never replies',
    source: 'lab 4B: the clerk',
    part: '4B',
    tests: [],
  },
  {
    checks: [
      'the state machine is restored from every snapshot',
      'restore recreates the state of the snapshot',
    ],
    guarantee: 'a server that skips entries gets exactly their effect from a snapshot',
    source: 'Raft §7, lab 4C',
    part: '4C',
    tests: [],
  },
  {
    checks: ['snapshots keep the stored bytes independent of the history'],
    scenarios: ['kvraft/growth'],
    isEssential: true,
    guarantee: 'a snapshot holds the current state, and not the requests that led to it',
    source: 'Raft §7',
    part: '4C',
    tests: [],
  },
]);
