/** Tests the arguments behind the classes of the labs' checks. */
import { expect, test } from 'vitest';
import { RAFT_CHECKS } from '../raft/checking/check-names.ts';
import { checkClasses } from './check-classes.ts';
import type { Change } from './source-changes.ts';
import { runGraded, testsOf } from './testing/graded-run.ts';
import { loadChanged } from './testing/node-changed-example.ts';
import { wrongEdits } from './testing/wrong-solutions/table.ts';

type Edit = { readonly file: string; readonly changes: readonly Change[] };

const editOf = (title: string): Edit => wrongEdits.find(({ rule }) => rule === title)!;
const change = (example: string, ...one: Change): Edit => ({
  file: `examples/${example}-async.ts`,
  changes: [one],
});
const UNSAVED_VOTE = change('raft', '= candidateId;\n      this.persist();', '= candidateId;');
const graded = testsOf(['1', '2', '3', '4', '5']);
const testNamed = (name: string): (typeof graded)[number] =>
  graded.find((one) => one.name === name)!;

/** For each commitment, code that breaks it, and a test and seed in which that breaks a promise. */
const HARM: Readonly<Record<string, readonly [Edit, test: string, seed: number]>> = {
  'an output file appears only through commit': [
    editOf('rule 4 of lab 1'),
    'mapreduce/chaos-shared',
    1,
  ],
  'a write is durable before the server reveals it': [
    editOf('rule 2 of the server in lab 2'),
    'kv/any-request',
    1,
  ],
  'a clerk returns a definite result only if its replies prove it': [
    change('kv', "isRetry && err !== 'OK'", 'false'),
    'kv/any-request',
    1,
  ],
  [RAFT_CHECKS.electedByMajority]: [editOf('rule 1 of lab 3A'), 'raft/halves', 1],
  'a server votes at most once per term': [UNSAVED_VOTE, 'raft/forgetful-voter', 2],
  'requests from earlier terms are rejected': [
    change('raft', 'if (term < this.currentTerm) return false;', ''),
    'raft/forgotten-term',
    1,
  ],
  [RAFT_CHECKS.commitRule]: [editOf('rule 5 of lab 3B'), 'raft/figure-8-by-hand', 1],
  [RAFT_CHECKS.conflictsOnly]: [editOf('rule 7 of lab 3B'), 'raft/network-chaos', 1],
  [RAFT_CHECKS.snapshotKeepsSuffix]: [editOf('rule 6 of lab 3D'), 'raft/chaos-5 late-wakes', 4],
  [RAFT_CHECKS.durablePromises]: [UNSAVED_VOTE, 'raft/forgetful-voter', 2],
  'a server persists its state before others depend on it': [
    change(
      'raft',
      '(firstNew));\n      this',
      '(firstNew));\nif (this.env.incarnation === 1) this',
    ),
    'TestPersist23C',
    1,
  ],
  'a saved snapshot is replaced only by another snapshot': [
    editOf('rule 2 of lab 3D'),
    'raft/crash-at-save',
    2,
  ],
  'doOp modifies neither its request nor an earlier result': [
    change(
      'kvraft',
      "    return op === 'get' ?",
      "if (op === 'put') request[3]++;\nreturn op === 'get' ?",
    ),
    'kvraft/any-request',
    1,
  ],
  'the state machine is restored from every snapshot': [
    editOf('rule 3 of lab 4C'),
    'kvraft/growth',
    1,
  ],
  'a controller deletes a shard only after its install has succeeded': [
    editOf('rule 3 of the group in lab 5A'),
    'shardkv/any-request',
    1,
  ],
  'shards move only for the configuration that becomes current': [
    editOf('rule 2 of lab 5B'),
    'shardkv/any-crash',
    1,
  ],
};

test('every commitment has a run that does harm', () => {
  const listed = Object.keys(checkClasses);

  expect(listed.filter((check) => checkClasses[check] === 'commitment')).toEqual(Object.keys(HARM));
});

test("the five safety properties of Raft's Figure 3 are promises", () => {
  const properties = Object.values(RAFT_CHECKS).filter((check) => /\(.+\)$/.test(check));

  expect(properties).toHaveLength(5);
  expect(properties.filter((check) => check in checkClasses)).toEqual([]);
});

test.each(Object.entries(HARM))(
  'a promise breaks unless %s',
  async (check, [{ file, changes }, name, seed]) => {
    const onlyPromises = Object.fromEntries(
      Object.keys(checkClasses).map((one) => [one, 'advice'] as const),
    );
    const code = await loadChanged(file, changes);
    const result = await runGraded(testNamed(name), seed, code, { checkClasses: onlyPromises });

    expect(result.verdict).toBe('violation');
    expect(result.advice?.map((ignored) => ignored.check)).toContain(check);
  },
);
