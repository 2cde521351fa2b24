import type { Tester } from '../framework/definitions/define/tester.ts';
import { hasCourseRules } from '../framework/definitions/define/params.ts';
import { RAFT_CHECKS } from '../raft/checking/check-names.ts';
import type { NetworkSettings } from '../sim/index.ts';

/**
 * Names of the checks that stop a run at the call that breaks a rule; see `Scenario.observers`.
 * The course's tests have none of them.
 */
export const observers: readonly string[] = [
  'an output file appears only through commit',
  'a write is durable before the server reveals it',
  'a clerk returns only after a server has sent a result',
  'a clerk returns a definite result only if its replies prove it',
  'a saved snapshot is replaced only by another snapshot',
  'a server persists its state before others depend on it',
  'Raft delivers each index once, and in order',
  RAFT_CHECKS.conflictsOnly,
  RAFT_CHECKS.snapshotKeepsSuffix,
  'equal requests get separate results',
  'doOp modifies neither its request nor an earlier result',
  'the state machine is restored from every snapshot',
  'restore recreates the state of the snapshot',
  'a controller deletes a shard only after its install has succeeded',
  'a configuration becomes current only after its shards have moved',
  'the current configuration never goes back',
  'a configuration number is used for only one configuration',
  'shards move only for the configuration that becomes current',
];

/**
 * Names of the checks that Faultlab adds to the course's tests. They are ignored with
 * `rules=course`.
 */
export const stricter: readonly string[] = [
  ...observers,
  // Lab 1.
  'outputs are written once',
  'no process exits before the job has finished',
  'workers do not panic',
  // Lab 2.
  'at most one client holds a lock at a time',
  'a clerk pauses between retries',
  'a clerk returns the result that the server sent',
  // Lab 3.
  'the leader and the term do not change while nothing fails',
  'concurrent commands get consecutive indices',
  'a leader accepts every command',
  // Lab 4.
  'each inc request returns a different value',
  'a request returns the result of its own log entry',
  // Lab 5.
  'a put of a new key succeeds',
  'each successful change gets its own configuration number',
  'every configuration was requested by a controller',
  'no change is lost',
  'the current configuration is the result of the last change',
  'a change succeeds if no other controller competes with it',
  'the current configuration is the one that was requested',
  'a new controller finds the interrupted change',
  'a get blocks while its group is down',
  'gets for the other groups return',
  'a group serves requests again after it has restarted',
  'both groups have taken snapshots',
  'acknowledged writes are not lost',
];

/**
 * Returns the network settings for a test that measures speed. The course's simulated network has
 * almost no latency, so with `rules=course` a round trip takes 0.2 ms instead of the usual 1.1 ms.
 */
export function speedTestNetwork(params: unknown): { readonly network?: NetworkSettings } {
  return hasCourseRules(params) ? { network: { latencyUs: [50, 150] } } : {};
}

type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'count' | 'probe'>;

/**
 * Wraps a tester for use by checks that the course's tests do not have. With `rules=course`, the
 * wrapper ignores all assertions, but still records activity counts and coverage probes.
 */
export function beyondCourse(t: Judge & Pick<Tester<unknown, unknown>, 'params'>): Judge {
  if (!hasCourseRules(t.params)) return t;
  return {
    expect() {},
    count: (name, by) => t.count(name, by),
    probe: (name) => t.probe(name),
  };
}
