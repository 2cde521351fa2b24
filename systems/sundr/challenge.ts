import type { Challenge, ClusterState } from '../../framework/authoring/index.ts';

/**
 * Returns the time at which u1 first fetched something other than the last content that u0 had
 * written, or Infinity if it never did.
 */
function staleFetchMs({ operations }: ClusterState): number {
  let written = '';
  for (const { input, output, untilMs } of operations) {
    const { op, key, user, value = '' } = input as Readonly<Record<string, string | undefined>>;
    if (key !== 'u0' || untilMs === undefined) continue;
    if (op === 'put') written = value;
    else if (
      user === 'u1' &&
      ((output as { value?: string } | undefined)?.value ?? written) !== written
    )
      return untilMs;
  }
  return Infinity;
}

export const challenge: Challenge = {
  title: 'Hide a write, and reveal it later',
  text:
    'You are the server, and the clients have a bug: they do not sign their reads. Hide a change ' +
    'of Ann from Bob, and then reveal it to him without being detected.',
  run: {
    scenario: 'sundr/quiet',
    seed: '1',
    params: { users: 2, clients: 1, operations: 1, chaosMs: 4000 },
  },
  bug: 'SU2',
  goal: { check: 'fork consistency' },
  maxMoves: 5,
  startMs: 400,
  hints: [
    'Use the "Send request" menu to make the server lie. First fork Bob, which gives him his own ' +
      'copy of the signed vectors.',
    'Let Ann write her file, and let Bob read it. Then send "Lie: show Bob everything", and let ' +
      'Bob read the file again.',
  ],
  names: {
    u0: 'Ann',
    u1: 'Bob',
    'c1.0': 'draft 1',
    'c2.0': 'draft 2',
    'c3.0': 'draft 3',
    'c4.0': 'draft 4',
  },
  milestones: [
    {
      text: "Bob reads Ann's file, and misses her latest change",
      isReached: (state) => staleFetchMs(state) < Infinity,
    },
    {
      text: 'The server then stops hiding the change',
      isReached: (state) =>
        state
          .node('server')
          .updates.some(
            ({ atMs, changed }) => changed['lie'] === 'reveal u1' && atMs > staleFetchMs(state),
          ),
    },
    {
      text: 'Bob reads again',
      isReached: (state) =>
        state.operations.some(
          ({ input, fromMs }) =>
            (input as { user?: string }).user === 'u1' && fromMs > staleFetchMs(state),
        ),
    },
  ],
  diff: {
    file: 'systems/sundr/client.ts',
    correct: 'if (await this.commitFetch(grant, vector)) return content;',
    buggy: 'return content;',
  },
  solution: [
    { do: 'request', intent: { op: 'fork', user: 'u1' }, atMs: 400 },
    { do: 'request', intent: { op: 'modify', user: 'u0' }, atMs: 500 },
    { do: 'request', intent: { op: 'fetch', user: 'u1' }, atMs: 600 },
    { do: 'request', intent: { op: 'reveal', user: 'u1' }, atMs: 700 },
    { do: 'request', intent: { op: 'fetch', user: 'u1' }, atMs: 800 },
  ],
  debrief:
    'Bob read stale data and never found out. A correct client signs a version vector for the ' +
    "stale read. That vector conflicts with the vector of Ann's change, so Bob detects the lie " +
    'as soon as the server reveals the change.',
};
