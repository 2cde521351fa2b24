import type { Lesson } from '../../harness/live/lesson.ts';

/** A lesson on §3.3: the master reassigns the tasks of workers that stop responding. */
export const lastTask: Lesson = {
  name: 'last-task',
  title: 'Is the job done when the last task has been assigned?',
  source: 'MapReduce §3.1, §3.3; lab 1',
  text:
    'A worker asks for a task, but every remaining task is already in progress. Telling the ' +
    'worker to exit looks harmless, because the other workers will finish the job. What could ' +
    'go wrong?',
  run: { scenario: 'mapreduce/early-exit', seed: '1' },
  steps: [
    {
      act: 'Watch a job',
      say:
        'Seven of the ten reduce tasks finish quickly, and the other three take three seconds. ' +
        'The coordinator tells the idle worker w3 to wait, so w3 keeps asking for a task.',
      windowMs: [0, 3200],
      shows: [{ node: 'coordinator', fields: { reduces: '10/10' }, byMs: 3100 }],
    },
    {
      act: 'Crash w0 in the middle of its task',
      change: {
        edits: {
          faults: [{ id: 'mine-1', kind: 'crash', node: 'w0', atMs: 600, untilMs: 20_000 }],
        },
      },
      say:
        'The coordinator is not notified of the crash. After ten seconds without a completion ' +
        'report, it assumes that w0 is dead and reassigns the task to w2, which is still asking ' +
        'for work.',
      windowMs: [0, 13_200],
      shows: [{ node: 'coordinator', fields: { reduces: '10/10' }, byMs: 13_100 }],
    },
    {
      act: 'Let workers exit when no task is left to assign',
      change: { specimen: 'MR5' },
      say:
        'w3 exits while three tasks are still in progress. If their workers crash, no worker is ' +
        'left to rerun them. A task is complete only when a worker has reported it, not when it ' +
        'has been assigned.',
      windowMs: [0, 20],
      reason: 'w3 exited while 3 of 10 output files were still missing',
    },
  ],
};
