import type { Challenge, Lesson } from '../../harness/index.ts';

const challenge: Challenge = {
  title: 'Hide a write, and reveal it later',
  text:
    'You are the server. These clients do not sign their ' +
    'fetches. Hide a modification from u1, and ' +
    'then let u1 see it without raising an alarm.',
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
    'Your lies are in the "Send request" menu. First give u1 its own copy of the version list.',
    'Let u0 modify its file, and let u1 fetch it. Then show u1 everything, and let it fetch again.',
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
    'u1 read stale data, and later continued as if nothing ' +
    'had happened. A correct client signs its ' +
    "first fetch, and that structure is incompatible with u0's modification forever.",
};

export const forkForever: Lesson = {
  name: 'a-fork-is-forever',
  title: 'A server can fork its users, but never rejoin them',
  source: 'SUNDR §3',
  text:
    "Users sign everything, so the server cannot invent data. It can still hide one user's " +
    'operations from another. SUNDR cannot prevent that, but it makes the lie permanent.',
  run: { scenario: 'sundr/rejoin', seed: '1' },
  steps: [
    {
      act: 'Let three users write',
      ask: {
        question:
          'Each operation signs a version vector. How do the vectors of an honest server compare?',
        options: ['Each is ≥ all earlier ones', 'Some are incomparable'],
        answer: 'Each is ≥ all earlier ones',
      },
      windowMs: [0, 300],
      say:
        'Each user sees all earlier operations and adds one, ' +
        'so the structures form a single chain.',
      highlight: [{ message: 'commit' }, { panel: 'Version structures', note: 'a single chain' }],
    },
    {
      act: 'Hide a modification from u1',
      ask: {
        question: 'u0 modifies its file, and the server gives u1 the old list. Does u1 notice?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [300, 600],
      say:
        'The old list is correctly signed, so u1 reads the ' +
        'old content. But its fetch signs a vector ' +
        "that lacks u0's modification, and the chain now has two branches.",
      highlight: [
        { message: 'commit', from: 'u0', note: 'signs 2,1,1' },
        { message: 'lock.reply', to: 'u1', note: 'old list' },
        { message: 'commit', from: 'u1', note: 'signs 1,2,1' },
        { node: 'u1', note: 'read stale data' },
        { panel: 'Version structures', note: 'the chain has forked' },
      ],
    },
    {
      act: 'Try to rejoin the two sides',
      ask: {
        question: 'The server now shows u1 the modification of u0. What does u1 do?',
        options: ['It reads the new content', 'It raises an alarm'],
        answer: 'It raises an alarm',
      },
      windowMs: [600, 800],
      say:
        'Neither 2,1,1 nor 1,2,1 is ≤ the other, and both ' +
        'are signed. That proves the lie. To stay ' +
        'undetected, the server would have to keep these users apart forever.',
      highlight: [
        { message: 'lock.reply', to: 'u1', note: 'list with 2,1,1' },
        { node: 'u1', note: 'has signed 1,2,1' },
        { panel: 'Version structures', note: 'the two branches can never be joined' },
      ],
    },
  ],
  challenge,
};
