import { expect, test } from 'vitest';
import type { Diagnosis } from '../../../framework/definitions/define/diagnosis.ts';
import type { Subject, TraceRecord } from '../../../sim/index.ts';
import { diagnoseRaftStall } from './stall.ts';

type Untimed = Omit<TraceRecord, 'event' | 'cause' | 'timeUs'>;

/** Returns the records of an RPC. Without a reply, the request is lost. */
function rpc(from: string, to: string, label: string, args: object, reply?: object): Untimed[] {
  const request = { from, to, label, payload: args };
  const response = { from: to, to: from, label: `${label}.reply`, payload: reply };
  const records: Untimed[] = [
    { ...request, kind: 'send' },
    { ...request, kind: 'message' },
    { ...response, kind: 'send' },
    { ...response, kind: 'answer' },
  ];
  return reply === undefined ? records.slice(0, 1) : records;
}

/** Diagnoses some rounds that are 300 ms apart. */
function diagnosisOf(
  round: (n: number) => Untimed[][],
  subject?: Subject,
  rounds: number = 10,
): Diagnosis | undefined {
  const records = Array.from({ length: rounds }, (_, n) =>
    round(n)
      .flat()
      .map((record) => ({ ...record, n, timeUs: n * 300_000 })),
  );
  return diagnoseRaftStall(
    records.flat().map((one, i) => ({ ...one, event: i, cause: i })),
    subject,
  );
}

const diagnose = (...args: Parameters<typeof diagnosisOf>): string | undefined =>
  diagnosisOf(...args)?.finding;

const append = (to: string, success?: boolean, prevLogIndex = 4, term = 1): Untimed[] =>
  rpc(
    's0',
    to,
    'AppendEntries',
    { term, prevLogIndex, entries: [] },
    success === undefined ? undefined : { success },
  );
const vote = (from: string, to: string, term: number, voteGranted: boolean): Untimed[] =>
  rpc(from, to, 'RequestVote', { term }, { voteGranted });

test('a healthy group gets no diagnosis, even if a disconnected server keeps campaigning', () => {
  const campaign = (n: number): Untimed[] => rpc('s2', 's1', 'RequestVote', { term: n + 2 });
  expect(diagnose((n) => [append('s1', true), append('s2'), campaign(n)])).toBeUndefined();
});

test('successful heartbeats do not hide repeated rejections', () => {
  expect(diagnose(() => [append('s1', true), append('s2', false), append('s2', true, 0)])).toBe(
    'Since 0.000 s, s2 has rejected 10 AppendEntries from leader s0, all with prevLogIndex 4.',
  );
});

test('dates and counts a long series from its start, or says that a gap may hide that', () => {
  const round = (n: number): Untimed[][] => [append('s1', true), append('s2', n < 5)];
  const gap: Untimed = { kind: 'action', label: 'untraced' };
  const withGap = (n: number): Untimed[][] => (n < 2 || n > 50 ? round(n) : n === 2 ? [[gap]] : []);

  expect(diagnose(round, {}, 100)).toMatch(/^Since 1\.500 s, s2 has rejected 95 /);
  expect(diagnose(withGap, {}, 100)).toMatch(/^Since 15\.300 s or earlier, .* at least 49 /);
});

test('says that it counts the elections of only the end of a long run', () => {
  const round = (n: number): Untimed[][] => [
    vote('s0', 's1', n, false),
    vote('s0', 's2', n, false),
  ];
  expect(diagnose(round, {}, 100)).toMatch(/^In the last 10\.000 s of the run, there were 34 /);
});

test('names the follower that a leader neglects', () => {
  expect(diagnose((n) => [append('s1', true), n < 2 ? append('s2', true) : []])).toBe(
    'Leader s0 has sent s2 no request since 0.300 s.',
  );
});

test('tells a refused vote from a majority that the candidate ignores', () => {
  const elections = (isGranted: boolean): string | undefined =>
    diagnose((n) => [vote('s0', 's1', n, isGranted), vote('s0', 's2', n, false)]);
  expect(elections(false)).toContain('In term 9, s2 refused to vote for s0.');
  expect(elections(true)).toContain('s0 had the votes of a majority for term 8');
});

test('reports elections that follow a delivered heartbeat', () => {
  expect(
    diagnose((n) => [n % 2 === 0 ? append('s1', true, 4, n) : vote('s1', 's2', n, false)]),
  ).toContain('s1 did so at 2.700 s, 300 ms after the last AppendEntries that s0 had sent it.');
});

test.each<[string, (n: number) => Untimed[][]]>([
  [
    'elections that have ended',
    (n) =>
      n < 2
        ? [append('s1', true, 4, 2 * n), vote('s1', 's2', 2 * n + 1, false)]
        : [append('s1', true, 4, 5), append('s2', true, 4, 5)],
  ],
  [
    'an RPC of another name',
    (n) => [n === 0 ? vote('s0', 's1', 1, true) : rpc('s0', 's1', 'Copy', { term: 1 }, {})],
  ],
  [
    'a paused leader',
    (n) => [n === 0 ? append('s1', true) : [{ kind: 'pause', node: 's0', label: 'pause' }]],
  ],
  ['two majorities', () => [append('s1', false), append('s2')]],
])('draws no conclusion from %s', (_, round) => {
  expect(diagnose(round)).toBeUndefined();
});

test('a stuck group is not blamed for a client whose requests are all lost', () => {
  const findingFor = (kind: 'lost' | 'message'): string | undefined =>
    diagnose(
      (n) => [
        vote('s0', 's1', n + 1, false),
        vote('s0', 's2', n + 1, false),
        [{ kind, from: 'c', to: 's0', label: 'get' }],
      ],
      { client: 'c' },
    );

  expect(findingFor('message')).toBeDefined();
  expect(findingFor('lost')).toBeUndefined();
});

test('summarizes failing elections, and names a server that only refuses', () => {
  expect(
    diagnose((n) => [
      vote(`s${n % 2}`, 's2', n, false),
      vote(`s${n % 2}`, `s${1 - (n % 2)}`, n, false),
    ]),
  ).toContain(
    'there were 10 elections. Candidates: s0 (5), s1 (5). Refusals: s0 (5), s1 (5), s2 (10). ' +
      's2 only refused votes',
  );
});

test.each<[string, (n: number) => Untimed[][]]>([
  ['routine refusals', (n) => [vote(`s${n % 3}`, `s${(n + 1) % 3}`, n, false)]],
  ['late heartbeats', (n) => [n % 2 === 0 ? append('s1', true, 4, n) : vote('s1', 's2', n, false)]],
  ['a silent leader', (n) => [append('s1', true), n < 2 ? append('s2', true) : []]],
])('has a sentence on %s, but marks no line', (_, round) => {
  const { finding, pointers = [], messages = [] } = diagnosisOf(round) ?? {};
  expect([typeof finding, pointers, messages]).toEqual(['string', [], []]);
});

test('tells a slow group from a stuck one', () => {
  const backingUp = (index: (n: number) => number): string | undefined =>
    diagnose((n) => [append('s1', true), append('s2', false, index(n))]);

  expect(backingUp((n) => 50 - n)).toContain('not stuck');
  expect(backingUp((n) => 50 - (n % 2))).not.toContain('not stuck');
  expect(
    diagnose((n) => [n < 8 ? vote('s0', 's1', n, n === 7) : append('s1', true, 4, 7)]),
  ).toContain('slow, but not stuck: s0 has led since 2.400 s');
});

test('names two servers that lead the same term', () => {
  const rival = rpc('s1', 's0', 'AppendEntries', { term: 1 }, { success: true });
  expect(diagnose(() => [append('s1', true), rival])).toContain('term 1: s0 (10), s1 (10).');
});
