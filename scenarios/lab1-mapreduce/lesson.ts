import type { Lesson } from '../../harness/live/lesson.ts';

/** A lesson on §3.3: the master reassigns the tasks of workers that stop responding. */
export const lastTask: Lesson = {
  name: 'last-task',
  title: 'The last task is handed out: is the job done?',
  source: 'MapReduce §3.1, §3.3; lab 1',
  text:
    'A worker asks for a task, and there is none left that nobody works on. Sending it home ' +
    'looks harmless, and lets the other workers finish. What could go wrong?',
  run: { scenario: 'mapreduce/early-exit', seed: '1' },
  steps: [
    {
      act: 'Watch a job',
      say:
        'Seven of ten reduce tasks are quick. The other three take three seconds, and w3 has ' +
        'nothing to do meanwhile. It is told to wait, and asks again and again.',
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
        'Nobody tells the coordinator: it only hears no more of the task. After ten seconds it ' +
        'takes w0 for dead, and hands its task to w2, which was still there to ask.',
      windowMs: [0, 13_200],
      shows: [{ node: 'coordinator', fields: { reduces: '10/10' }, byMs: 13_100 }],
    },
    {
      act: 'Send workers home when nothing is left to hand out',
      change: { specimen: 'MR5' },
      say:
        'w3 leaves while three tasks are under way. If their workers crash, nobody is there to ' +
        'do them again. A task that is handed out is a hope; only one that is reported is done.',
      windowMs: [0, 20],
      reason: 'w3 leaves while 3 of 10 outputs are missing',
    },
  ],
};
