import type { Lesson, Move } from '../../harness/index.ts';
import { quietService } from './cluster-view.ts';

const split: Move = {
  do: 'partition',
  sides: [
    ['s0', 'c0'],
    ['s1', 's2', 'c1'],
  ],
  atMs: 700,
};

/**
 * A lesson on why reads go through the log. Raft §8: "read-only operations ... would run the risk
 * of returning stale data".
 */
export const readsAreLogged: Lesson = {
  name: 'reads-are-logged',
  title: 'Why reads go through the log',
  source: 'Raft §8',
  text:
    'A leader has every committed entry, so it seems that it could reply to a get from its own ' +
    'state. But how does it know that it is still the leader?',
  run: { ...quietService, moves: [split] },
  steps: [
    {
      act: 'Cut off the leader',
      ask: {
        question: 's0 and c0 are about to be cut off. Will s0 notice when the others replace it?',
        options: ['Yes', 'No'],
        answer: 'No',
      },
      windowMs: [690, 1420],
      say:
        'The majority elects a leader for term 2. No message reaches s0, so it still acts as ' +
        'the leader of term 1.',
      highlight: [{ node: 's0', note: 'deposed, but unaware' }],
    },
    {
      act: 'Read from the old leader',
      ask: {
        question:
          'c0 sends a get to s0, while c1 writes a new value on the other side. What does c0 read?',
        options: ['The old value', 'The new value', 'Nothing yet'],
        answer: 'Nothing yet',
      },
      windowMs: [1420, 2800],
      say:
        's0 appends the get to its log like any command, and cannot commit it without a ' +
        'majority. c0 waits until the partition heals, which is correct.',
      highlight: [
        { panel: 'Logs', ids: ['s0'], indexes: [3], note: "c0's get is never committed" },
        { message: 'get', from: 'c0', to: 's0' },
        { message: 'put.reply', from: 's2', to: 'c1', note: 'put: OK' },
        { node: 'c0', note: 'still waiting' },
      ],
    },
    {
      act: 'Let the leader reply from its own state',
      change: { specimen: 'K11' },
      ask: {
        question:
          'With this bug, a leader replies to gets at once. What does c0 read after the write ' +
          'of c1 has finished?',
        options: ['The old value', 'The new value'],
        answer: 'The old value',
      },
      windowMs: [2700, 3300],
      say:
        'c0 reads version 1 after version 2 was acknowledged, so the history is not ' +
        'linearizable. Only a majority can confirm that a leader has not been replaced.',
      highlight: [
        { message: 'put.reply', to: 'c1', note: 'OK, version 2' },
        { message: 'get.reply', to: 'c0', note: 'version 1' },
        { panel: 'Keys on each replica', ids: ['s0'], note: 's0 is stale' },
      ],
      reason: 'k0',
    },
  ],
  challenge: {
    title: 'Lose an acknowledged write',
    text:
      'This service acknowledges a put as soon as the leader has appended it to its log. ' +
      'Your goal is to make an acknowledged put disappear.',
    run: quietService,
    bug: 'K33',
    goal: {},
    maxMoves: 2,
    startMs: 600,
    hints: [
      'An entry that only the leader has can be overwritten by the next leader.',
      'c1 sends its second put at about 1.8 s. Let that put reach the leader, but cut the ' +
        'leader off from its followers.',
    ],
    diff: {
      file: 'kvsrv/replicated/server.ts',
      correct: 'submit: (rsm, request) =>\n  throughTheLog(rsm, request),',
      buggy: "submit(rsm, request) {\n  throughTheLog(rsm, request);\n  return { err: 'OK' };\n}",
    },
    solution: [{ do: 'partition', sides: [['s0'], ['s1', 's2']], atMs: 700 }],
    debrief:
      "The put was only in the old leader's log, and the new leader overwrote it. A server may " +
      'reply only after the entry is committed and applied.',
  },
};
