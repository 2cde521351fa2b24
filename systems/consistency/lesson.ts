import type { Challenge, Lesson, RunSpec } from '../../harness/index.ts';

const run: RunSpec = { scenario: 'consistency/partition', seed: '1' };

const challenge: Challenge = {
  title: 'Show an answer without its question',
  text:
    'These causal replicas apply each write as soon as it arrives. c0 asks a question at 10 ms, ' +
    'and c1 answers it at 200 ms. Make c2, which reads at 500 ms, see only the answer.',
  run: { ...run, edits: { withoutFaults: true } },
  bug: 'CN3',
  goal: { check: 'consistency level' },
  maxMoves: 2,
  hints: [
    'The question and the answer reach s2 over different links.',
    'Cut only the link between s0 and s2, before the question arrives.',
  ],
  diff: {
    file: 'systems/consistency/causal-replica.ts',
    correct: 'this.whenApplied(update.dependencies, () => this.apply(update));',
    buggy: 'this.apply(update);',
  },
  solution: [{ do: 'partition', sides: [['s0'], ['s2']], atMs: 0 }],
  debrief:
    'The answer reached s2 from s1 while the question was stuck at s0. A correct replica sees ' +
    'in the vector of the answer that it lacks a write of s0, and holds the answer back.',
};

export const fourLevels: Lesson = {
  name: 'four-levels',
  title: 'One partition at four consistency levels',
  source: 'Terry 1994, Bailis 2012',
  text:
    'c0 in the US posts a question, and c1 in Europe answers it. c2 in Asia reads both and posts ' +
    'a note, but Asia is cut off from the other replicas. Each step runs these same operations ' +
    'on a weaker register. What does c2 gain, and what does it give up?',
  run,
  steps: [
    {
      act: 'Linearizable',
      change: { params: { strength: 'linearizable' } },
      ask: {
        question: 'Every operation goes through the log at s0. What does the first read of c2 do?',
        options: ['It returns the answer', 'It returns an empty value', 'It waits'],
        answer: 'It waits',
      },
      windowMs: [0, 750],
      say:
        's2 cannot know whether it has missed a write, so c2 completes none of its four ' +
        'operations. Even c1, which is not cut off, pays a 90 ms round trip for each operation.',
      highlight: [
        { node: 's2', note: 'waits for s0' },
        { message: 'read', from: 'c2' },
        { message: 'order', from: 's2' },
        { panel: 'Operations', ids: ['c2 #1'], note: 'blocked by the partition' },
      ],
    },
    {
      act: 'Sequential',
      change: { params: { strength: 'sequential' } },
      ask: {
        question: 'Reads are now local. Which operations of c2 complete?',
        options: ['None', 'The reads before its write', 'All'],
        answer: 'The reads before its write',
      },
      windowMs: [490, 750],
      say:
        'Two reads take 1 ms each, but miss writes that completed long ago. One order still ' +
        'explains all results: the reads of c2 come first. The write needs the log, so it waits.',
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
      act: 'Causal',
      change: { params: { strength: 'causal' } },
      ask: {
        question: 'Writes are now local too. Does one order of all operations explain the results?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [490, 750],
      say:
        'Every operation takes 1 ms. But c0 wrote the question and then missed the note, so ' +
        'the question came first. c2 wrote the note and then missed the question, so the note ' +
        'came first. No single order has both.',
      highlight: [
        { message: 'update', from: 's0', to: 's2', note: 'question, resent' },
        { message: 'update', from: 's2', to: 's0', note: 'note' },
        {
          panel: 'Operations',
          ids: ['c0 #1', 'c0 #2', 'c2 #3', 'c2 #4'],
          note: "each client writes, and then misses the other's write",
        },
      ],
    },
    {
      act: 'Eventual',
      change: { params: { strength: 'eventual' } },
      ask: {
        question: 'Clients now write to all replicas, and c1 can reach s2. What does c2 read?',
        options: ['Nothing', 'The question and the answer', 'Only the answer'],
        answer: 'Only the answer',
      },
      windowMs: [0, 750],
      say:
        'The question of c0 cannot reach s2, but the answer of c1 can. So c2 sees an answer ' +
        'without its question, which the three stronger levels forbid. It is no faster than ' +
        'with the causal register.',
      highlight: [
        { message: 'store', from: 'c0', to: 's2' },
        { message: 'store', from: 'c1', to: 's2' },
        { panel: 'Replicas', ids: ['question', 'answer'], note: 's2 has only the answer' },
        { panel: 'Operations', ids: ['c2 #1', 'c2 #2'], note: 'an answer without its question' },
      ],
    },
  ],
  challenge,
};
