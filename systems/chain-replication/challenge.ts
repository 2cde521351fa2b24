import {
  type Challenge,
  completedOperations,
  textRequest,
} from '../../framework/authoring/index.ts';
import { append, run } from './lesson-runs.ts';

export const challenge: Challenge = {
  title: 'Make a query miss an acknowledged append',
  text:
    'This chain has a bug: the head replies to updates. Let one client complete an append, and ' +
    'then make another client read a value that lacks that append.',
  run,
  bug: 'CR1',
  goal: { check: 'the history is linearizable' },
  maxMoves: 4,
  startMs: 100,
  hints: [
    'The head replies before the tail has the update, so keep the update from reaching the tail.',
    'Pause the middle server, send an append, and then send a query.',
  ],
  milestones: [
    {
      text: 'An append is acknowledged',
      isReached: (state) => completedOperations(state, 'append').length > 0,
    },
    {
      text: 'A query starts after that acknowledgement',
      isReached: (state) =>
        completedOperations(state, 'append').some(({ untilMs }) =>
          completedOperations(state, 'get').some(({ fromMs }) => fromMs >= untilMs!),
        ),
    },
  ],
  diff: {
    file: 'systems/chain-replication/chain.ts',
    correct: 'answersUpdates: ({ isTail }) => isTail,',
    buggy: 'answersUpdates: ({ isHead }) => isHead,',
  },
  solution: [{ do: 'pause', node: 's1', atMs: 100 }, append(110), textRequest('get', 150)],
  debrief:
    'The head acknowledged the append before the tail had it, and the tail then answered the ' +
    'query. In the correct protocol the tail replies to both updates and queries, so a query ' +
    'sees every completed update.',
};
