import type { Hint } from '../../harness/define/pack.ts';

/** Debugging hints for students. Each hint lists the checks for whose failure it is shown. */
export const hints: readonly Hint[] = [
  {
    checks: [
      'the output equals the output of a sequential run',
      'every output has the records of each map task once',
      'the concatenated output files are sorted',
    ],
    guarantee: 'the output matches a sequential run, regardless of failures',
    source: 'MapReduce §3.3 "Semantics in the Presence of Failures"',
    part: '1',
    tests: ['TestWc', 'TestIndexer', 'TestCrashWorker'],
    questions: [
      'Which attempt of a map task does a reduce task read? Can it mix output from two attempts?',
      'Do all pairs with the same key go to the same reduce task?',
    ],
  },
  {
    checks: [
      'outputs are written once',
      'an output file appears only through commit',
      'the output files do not change after the first process exits',
    ],
    guarantee: 'each output file appears atomically and never changes afterwards',
    source: 'MapReduce §3.3 "atomic commits of map and reduce task outputs"',
    part: '1',
    tests: ['TestCrashWorker', 'TestEarlyExit'],
    questions: [
      'What does a reader see if an attempt has written half of the file, or crashes at that ' +
        'point?',
    ],
  },
  {
    checks: ['no process exits before the job has finished'],
    guarantee: 'the workers and the coordinator keep running until every task is complete',
    source: 'lab 1: TestEarlyExit',
    part: '1',
    tests: ['TestEarlyExit'],
    questions: ['If a worker gets no task, how does it know whether to wait or to exit?'],
  },
  {
    checks: ['workers do not panic'],
    guarantee: 'a worker does not panic while the job is running',
    source: 'lab 1: the rules for the coordinator and its workers',
    part: '1',
    tests: [],
    questions: ['Can a task have no input, or can a file that the worker expects be missing?'],
  },
  {
    checks: ['each map task is run once'],
    guarantee: 'a task is reassigned only after its worker has timed out',
    source: 'MapReduce §3.3; lab 1: the task timeout of ten seconds',
    part: '1',
    tests: ['TestJobCount'],
    questions: [
      'When a timeout fires, how does the coordinator know which attempt of the task it is ' +
        'for?',
      'Can two workers be assigned the same task?',
      'Can a completion report block on a lock that another handler holds while waiting?',
    ],
  },
  {
    checks: ['a worker pauses before it asks for a task again'],
    guarantee: 'an idle worker does not flood the coordinator with requests',
    source: 'lab 1: idle workers sleep between requests',
    part: '1',
    tests: [],
    questions: ['After a worker is told to wait, does it sleep before it requests a task again?'],
  },
  {
    checks: [
      'map tasks run in parallel',
      'reduce tasks run in parallel',
      'both workers run map tasks',
    ],
    guarantee: 'idle workers are assigned tasks while other workers are busy',
    source: 'MapReduce §3.1',
    part: '1',
    tests: ['TestMapParallel', 'TestReduceParallel'],
    questions: ["If one worker is busy, what delays another worker's request for a task?"],
  },
  {
    checks: ['the job finishes in time'],
    when: ({ activity }) => activity['crashes'] === 0,
    guarantee: 'the job finishes: every request gets a prompt reply, and every task is assigned',
    source: 'lab 1: the rules for the coordinator and its workers',
    part: '1',
    tests: ['TestWc', 'TestIndexer', 'TestMapParallel'],
    questions: [
      'Does a handler wait while it holds a lock that other handlers need?',
      'What reply does a worker get when no task is available, and what does it do next?',
    ],
  },
  {
    checks: ['the job finishes after the faults have ended', 'the job finishes in time'],
    guarantee: 'the job finishes as long as at least one worker is alive',
    source: 'MapReduce §3.3',
    part: '1',
    tests: ['TestCrashWorker'],
    questions: [
      'What happens to a task whose worker dies, either before or after completing it?',
      'What happens if a request or a reply is lost or duplicated?',
      'Does a handler wait while it holds a lock that other handlers need?',
    ],
  },
  {
    checks: ['a task is reassigned only after its timeout'],
    guarantee: 'each attempt of a task gets the whole task timeout',
    source: 'MapReduce §3.3; lab 1: job.expiryMs',
    part: '1',
    tests: [],
    questions: ['From which moment does the coordinator measure the timeout of a second attempt?'],
  },
  {
    checks: ['intermediate data passes only between workers'],
    scenarios: ['mapreduce/growth'],
    isEssential: true,
    guarantee:
      "map tasks store their output on the workers' disks, and reduce tasks fetch it from there",
    source: 'MapReduce §3.1, steps 4 and 5',
    part: '1',
    tests: [],
    questions: ['Through which nodes does a key/value pair pass on its way from map to reduce?'],
  },
];
