import {
  coordinatorOf,
  coordinatorRules,
  workerOf,
  workerPorts,
  type CoordinatorRules,
} from '../../mapreduce/index.ts';
import type { Bug } from '../../framework/pack/define-pack.ts';

const withRule = (rule: Partial<CoordinatorRules>): Pick<Bug, 'layers'> => ({
  layers: { makeCoordinator: coordinatorOf({ ...coordinatorRules, ...rule }) },
});

const CHAOS = ['mapreduce/chaos-shared', 'mapreduce/chaos-local'];
const ASYNC = 'examples/mapreduce-async.ts';

/** The known bugs of lab 1. */
export const bugs: readonly Bug[] = [
  {
    id: 'MR1',
    title: 'Output is written in place',
    seam: 'port',
    guarantee: 'an output file is either complete or absent',
    lesson:
      'A worker can crash when it has written half of a file. A slow duplicate attempt can ' +
      'also start to rewrite the file while a client is reading it. Write to a temporary ' +
      'file, and rename it when it is complete.',
    scenarios: CHAOS,
    layers: {
      makeWorker: workerOf({
        ...workerPorts,
        commit: ({ files }, _temporary, final, content) => files.write(final, content),
      }),
    },
  },
  {
    id: 'MR3',
    title: 'Attempts of a map task share their files',
    seam: 'contract',
    guarantee: 'the output matches a sequential run',
    lesson:
      'Appending to a file that another attempt started duplicates its records. Include the ' +
      'attempt number in the file name, so that each attempt has its own files.',
    scenarios: ['mapreduce/chaos-shared'],
    edit: {
      file: ASYNC,
      find: '  return `pairs-${map}-${reduce}-${attempt}`;\n',
      replace: '  return `pairs-${map}-${reduce}-${attempt > 0}`;\n',
    },
  },
  {
    id: 'MR5',
    title: 'The job is reported done when the last task is assigned',
    guarantee: 'no node exits before the job is done',
    lesson:
      'A task in progress is not complete and may need to be reassigned. If workers exit as ' +
      'soon as no task is idle, none is left to take it over.',
    scenarios: ['mapreduce/early-exit', ...CHAOS],
    ...withRule({ isDone: (_maps, { idle }) => idle === 0 }),
  },
  {
    id: 'MR7',
    title: 'An expired timer does not check the state of its task',
    seam: 'contract',
    guarantee: 'a completed task is not run again',
    class: 'liveness',
    lesson:
      'A timer belongs to one attempt. When it fires, the task may be complete or assigned to ' +
      'another worker, so resetting the task without checking discards that work.',
    scenarios: ['mapreduce/long-job'],
    edit: {
      file: ASYNC,
      find:
        '    await this.mutex.lock();\n' +
        "    if (row.state === 'running' && row.attempt === attempt) row.state = 'idle';\n",
      replace: "    await this.mutex.lock();\n    row.state = attempt > 0 ? 'idle' : row.state;\n",
    },
  },
  {
    id: 'MR9',
    title: 'Any idle worker gets a task that is already in progress',
    guarantee: 'no task is run twice unnecessarily',
    class: 'performance',
    lesson:
      'Backup tasks are meant for stragglers near the end of a job. Starting one whenever a ' +
      'worker is idle doubles the load on the cluster and slows down the original tasks.',
    scenarios: ['mapreduce/job-count', 'mapreduce/long-job'],
    ...withRule({
      wantsBackup: () => true,
    }),
  },
  {
    id: 'MR11',
    title: 'The mutex is released between finding a task and assigning it',
    seam: 'contract',
    guarantee: 'no task is run twice unnecessarily',
    class: 'performance',
    lesson:
      'If the mutex is released in between, two workers can find the same idle task and both ' +
      'be assigned it. Finding a task and assigning it must be one atomic step.',
    scenarios: ['mapreduce/job-count', 'mapreduce/long-job'],
    edit: {
      file: ASYNC,
      find: '      await this.env.sleep(LOOK_UP_MS);\n',
      replace:
        '      this.mutex.unlock();\n' +
        '      await this.env.sleep(LOOK_UP_MS);\n' +
        '      await this.mutex.lock();\n',
    },
  },
  {
    id: 'MR13',
    title: 'A duplicate completion report is counted twice',
    guarantee: 'the job is done when all tasks are complete',
    class: 'liveness',
    lesson:
      'A task can be reported twice: a worker repeats its report if the reply is lost, and a ' +
      'slow duplicate attempt also reports. Counting both makes the count of completed tasks ' +
      'too high. A coordinator that waits for the count to equal the number of tasks may ' +
      'then wait forever. One that waits for at least that number ends the job too early.',
    scenarios: CHAOS,
    ...withRule({ counts: () => true }),
  },
];
