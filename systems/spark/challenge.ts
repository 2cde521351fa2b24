import type { Challenge } from '../../framework/authoring/index.ts';
import { crashBeforeShuffle, pageRank, run } from './lesson-runs.ts';
import type { Fetch, Location, Task } from './messages.ts';

export const challenge: Challenge = {
  title: 'Make PageRank lose records',
  text:
    'These workers treat a partition that they cannot fetch in a shuffle as empty. Make the job ' +
    'return ranks that differ from those of a sequential run.',
  run: { ...run, params: pageRank },
  bug: 'SK2',
  goal: { check: 'results equal those of a sequential run' },
  maxMoves: 4,
  startMs: 20,
  hints: [
    'Crash a worker after it has reported its partition of votes1 to the driver, but before the ' +
      'other workers fetch from it.',
    'The fetches start only when all partitions of votes1 are done. Pause one worker to delay ' +
      'them while you crash another.',
  ],
  milestones: [
    {
      text: 'A worker fails after it has reported a finished task',
      isReached: (state) =>
        state
          .node('driver')
          .updates.some(({ atMs, changed }) =>
            state.messages.some(
              (message) =>
                message.type === 'result' &&
                message.atMs < atMs &&
                message.from === (changed['lost'] as Location | undefined)?.worker,
            ),
          ),
    },
    {
      text: 'A later task is told to fetch from that worker, and gets nothing',
      isReached: ({ messages }) =>
        messages.some(
          ({ type, to, content }) =>
            type === 'task' &&
            Object.entries((content as Task).sources).some(([shuffle, { outputs }]) =>
              outputs.some(
                ({ worker }) =>
                  worker !== to &&
                  !messages.some(
                    (reply) =>
                      reply.type === 'fetch.reply' &&
                      reply.from === worker &&
                      reply.to === to &&
                      (reply.request as Fetch | undefined)?.shuffle === shuffle,
                  ),
              ),
            ),
        ),
    },
  ],
  diff: {
    file: 'systems/spark/worker.ts',
    correct: 'done(records);',
    buggy: 'done(records ?? []);',
  },
  solution: crashBeforeShuffle,
  debrief:
    'The tasks of the next stage got no reply from w1 and continued without its records. A ' +
    'correct task fails instead, and the driver has the lost partition computed again.',
};
