import {
  type Challenge,
  CORRECT,
  type Lesson,
  multipleChoice,
  type RunSpec,
  type ClusterState,
} from '../../framework/authoring/index.ts';

const run: RunSpec = { scenario: 'consistency/partition', seed: '1' };

/** Returns true if the replica in Asia has stored the key when its client starts to read. */
function isInAsia(state: ClusterState, key: string): boolean {
  return state
    .node('s2')
    .updates.some(
      ({ atMs, changed }) =>
        atMs <= 500 && (changed['stored'] as { key: string } | undefined)?.key === key,
    );
}

const challenge: Challenge = {
  title: 'Make a forum show an answer without its question',
  text:
    'The causal replicas have a bug: they apply each write as soon as it arrives. Ann posts a ' +
    'question at 10 ms, and Bob posts an answer at 200 ms. Make Cleo, who reads at 500 ms, see ' +
    'the answer but not the question.',
  run: { ...run, edits: { withoutFaults: true } },
  bug: 'CN3',
  goal: { check: 'the history satisfies the promised consistency level' },
  maxMoves: 2,
  hints: [
    'The question reaches the replica s2 from s0, but the answer reaches it from s1.',
    'Cut only the link between s0 and s2, before the question arrives.',
  ],
  milestones: [
    { text: 'The answer reaches s2 by 500 ms', isReached: (state) => isInAsia(state, 'answer') },
    {
      text: 'The question has not reached s2 by then',
      isReached: (state) => !isInAsia(state, 'question'),
    },
  ],
  diff: {
    file: 'systems/consistency/causal-replica.ts',
    correct: 'this.whenApplied(update.dependencies, () => this.apply(update));',
    buggy: 'this.apply(update);',
  },
  solution: [{ do: 'partition', sides: [['s0'], ['s2']], atMs: 0 }],
  debrief:
    'The answer reached the replica s2 from s1, while the question was stuck at s0. A correct ' +
    "replica sees from the answer's vector clock that a write from s0 is missing, and delays the " +
    'answer until that write arrives.',
};

export const fourLevels: Lesson = {
  name: 'four-levels',
  title: 'One partition at four consistency levels',
  source: 'Terry 1994, Bailis 2012',
  text:
    'A forum keeps a copy of its posts on three continents. A consistency level is a promise ' +
    'about what a read may return while the copies differ. A stronger promise needs more ' +
    'communication. This lesson repeats the same few posts at four levels, while Asia is cut off.',
  run,
  names: { c0: 'Ann', c1: 'Bob', c2: 'Cleo', null: 'empty' },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the forum',
      cast: [
        {
          nodes: ['s0', 's1', 's2'],
          text: 'Replicas in the US, Europe and Asia. Each has a copy of all posts.',
        },
        {
          nodes: ['c0', 'c1', 'c2'],
          text:
            'Clients, each next to one replica. Ann posts a question, and Bob answers it. Later, ' +
            'Cleo reads both and posts a note.',
        },
      ],
      change: { edits: { withoutFaults: true } },
      panels: ['Replicas'],
      windowMs: [0, 70],
      say:
        "Ann's question takes 45 ms to reach Europe, and longer to reach Asia. Even without a " +
        'failure, the copies differ for a while.',
      highlight: [
        { message: 'write', from: 'c0' },
        { message: 'update', from: 's0' },
        { panel: 'Replicas', ids: ['question'] },
      ],
    },
    {
      name: 'linearizable',
      formerNumber: 1,
      act: 'Linearizable: behave like one copy',
      setup:
        'Every read must see all writes that have finished anywhere. To achieve that, s0 puts ' +
        'all reads and writes in order. The replica in Asia is cut off from the others.',
      change: { params: { strength: 'linearizable' } },
      panels: ['Operations'],
      ask: multipleChoice("What happens when Cleo reads Bob's answer?", {
        'She gets the answer': 'The answer cannot reach her replica.',
        'She gets an empty post':
          "Bob's write has finished, so an empty result would break the promise.",
        'She has to wait': CORRECT,
      }),
      windowMs: [0, 750],
      say:
        's2 cannot know whether it has missed a write, so Cleo can do nothing until the ' +
        'partition ends. Even Bob waits about 90 ms per operation for a round trip to s0.',
      highlight: [
        { node: 's2', note: 'waits for s0' },
        { message: 'read', from: 'c2' },
        { message: 'order', from: 's2' },
        { panel: 'Operations', ids: ['c2 #1'], note: 'blocked by the partition' },
      ],
    },
    {
      name: 'sequential',
      formerNumber: 2,
      act: 'Sequential: one order, but not real time',
      setup:
        'All clients still see the writes in one order, which s0 decides, but a client may lag ' +
        'behind. Cleo wants to read twice, post her note, and read again.',
      change: { params: { strength: 'sequential' } },
      panels: ['Operations'],
      ask: multipleChoice('Which of her operations finish during the partition?', {
        'None of them': 'Her replica may serve a read from its old state.',
        'Only the first two reads': CORRECT,
        'All four of them': 'Her note needs a place in the single order, which only s0 can give.',
      }),
      windowMs: [490, 750],
      say:
        'Her reads take 1 ms each, and miss the posts. That is allowed, because they fit into ' +
        "the order before Ann's question. Her write blocks.",
      highlight: [
        { node: 's2', note: 'stale, but fast' },
        { message: 'read.reply', from: 's2' },
        { message: 'order', from: 's2' },
        {
          panel: 'Operations',
          ids: ['c2 #1', 'c2 #2', 'c2 #3'],
          note: 'two stale reads, and then a blocked write',
        },
      ],
    },
    {
      name: 'causal',
      formerNumber: 3,
      act: 'Causal: causes before effects',
      setup:
        'Each replica now accepts writes on its own. The promise is that a client who sees a ' +
        'post also sees everything that its author had seen.',
      change: { params: { strength: 'causal' } },
      panels: ['Operations'],
      ask: multipleChoice(
        "Ann and Cleo each post, and then look for the other's post. Who finds it?",
        {
          'Neither of them': CORRECT,
          'Exactly one of them':
            'One order of all operations would guarantee at least one, but this level has no ' +
            'such order.',
          'Both of them': 'The posts cannot cross the partition, and the reads do not wait.',
        },
      ),
      windowMs: [490, 750],
      say:
        'Every operation takes 1 ms, even in Asia. The price is that no single order explains ' +
        'the results: to Ann the question came first, and to Cleo the note did.',
      highlight: [
        { message: 'update', from: 's0', to: 's2', note: 'question' },
        { message: 'update', from: 's2', to: 's0', note: 'note' },
        {
          panel: 'Operations',
          ids: ['c0 #1', 'c0 #2', 'c2 #3', 'c2 #4'],
          note: "each writes, and then misses the other's write",
        },
      ],
    },
    {
      name: 'eventual',
      formerNumber: 4,
      act: 'Eventual: agree in the end',
      setup:
        'The only promise is that the copies become equal once writes stop. Clients send each ' +
        'write straight to all replicas. Bob can reach Asia, but Ann cannot.',
      change: { params: { strength: 'eventual' } },
      ask: multipleChoice('Which posts does Cleo see?', {
        'Neither post':
          's2 would hide the answer only if it tracked dependencies, as at the causal level.',
        'Only the answer': CORRECT,
        'Both posts': "Bob's write carries only his own post.",
      }),
      panels: ['Replicas'],
      windowMs: [0, 750],
      say:
        'Cleo sees an answer without its question, which the three stronger levels forbid. Her ' +
        'operations are no faster than at the causal level.',
      highlight: [
        { message: 'store', from: 'c0', to: 's2' },
        { message: 'store', from: 'c1', to: 's2' },
        { panel: 'Replicas', ids: ['question', 'answer'], note: 'Asia has only the answer' },
      ],
    },
    {
      name: 'compare',
      act: 'Compare the four levels',
      panels: ['Operations'],
      slider: {
        label: 'Consistency',
        stops: ['eventual', 'causal', 'sequential', 'linearizable'].map((strength) => ({
          label: strength,
          change: { params: { strength } },
        })),
        initial: 1,
        measure: {
          label: "Cleo's operations that finish during the partition",
          read: ({ operations }) =>
            operations.filter(({ client, untilMs = Infinity }) => client === 'c2' && untilMs <= 750)
              .length,
        },
      },
      windowMs: [490, 750],
      say:
        'A level that needs one order of all writes cannot keep serving both sides of a ' +
        'partition. Of these four, causal consistency is the strongest that can.',
    },
  ],
  challenge,
};
