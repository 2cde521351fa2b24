import type { Hint } from '../../harness/define/pack.ts';

/** Hints for students, by the check that failed. */
export const hints: readonly Hint[] = [
  {
    checks: [
      'the output is that of the sequential run',
      'every output has the records of each map task once',
      'the outputs one after the other are in order',
    ],
    guarantee: 'the output is that of a sequential run, whatever fails on the way',
    source: 'MapReduce §3.3 "Semantics in the Presence of Failures"',
    tests: ['TestWc', 'TestIndexer', 'TestCrashWorker'],
    questions: [
      'Which attempt of a map task does a reduce task read, and may two attempts mix?',
      'Does every pair of one key come to one reduce task?',
    ],
  },
  {
    checks: ['outputs are written once', 'outputs are final when the first one leaves'],
    guarantee: 'an output appears as a whole, and does not change any more',
    source: 'MapReduce §3.3 "atomic commits of map and reduce task outputs"',
    tests: ['TestCrashWorker', 'TestEarlyExit'],
    questions: ['What does a reader see while an attempt is half-way through, or dies there?'],
  },
  {
    checks: ['nobody leaves before the job is done'],
    guarantee: 'workers and coordinator stay until every task is completed',
    source: 'lab 1: TestEarlyExit',
    tests: ['TestEarlyExit'],
    questions: ['Idle, or done: how do the two differ to a worker that gets no task?'],
  },
  {
    checks: ['workers do not panic'],
    guarantee: 'a worker does not panic while the job is running',
    source: 'lab 1: the rules for the coordinator and its workers',
    tests: [],
    questions: ['Can a task have no input, or can a file that the worker expects be missing?'],
  },
  {
    checks: ['each map task is run once'],
    guarantee: 'a task is handed out again only when its worker has had its time',
    source: 'MapReduce §3.3; lab 1: ten seconds',
    tests: ['TestJobCount'],
    questions: [
      'To which attempt does each time-out belong?',
      'Can two workers get one task?',
      'Can a report wait for a lock that another handler holds while it waits itself?',
    ],
  },
  {
    checks: ['workers pause before they ask again'],
    guarantee: 'a worker without work leaves the coordinator time for the others',
    source: 'lab 1: the hints on workers that wait',
    tests: [],
    questions: ['What does a worker do between being told to wait and asking again?'],
  },
  {
    checks: [
      'map tasks run in parallel',
      'reduce tasks run in parallel',
      'both workers run map tasks',
    ],
    guarantee: 'idle workers get tasks while others work',
    source: 'MapReduce §3.1',
    tests: ['TestMapParallel', 'TestReduceParallel'],
    questions: ['What does a worker wait for that asks while another one works?'],
  },
  {
    checks: ['the job is done in time'],
    when: ({ activity }) => activity['crashes'] === 0,
    guarantee: 'a job ends: every request is answered soon, and every task is handed out',
    source: 'lab 1: the rules for the coordinator and its workers',
    tests: ['TestWc', 'TestIndexer', 'TestMapParallel'],
    questions: [
      'Does a handler wait while it holds a lock that other handlers need?',
      'What is a worker told for which there is no task at the moment, and what does it do then?',
    ],
  },
  {
    checks: ['the job is done once the world has healed', 'the job is done in time'],
    guarantee: 'a job ends as long as some worker lives',
    source: 'MapReduce §3.3',
    tests: ['TestCrashWorker'],
    questions: [
      'What becomes of a task whose worker died, before or after its completion?',
      'What if a request or a reply is lost, or comes twice?',
      'Does a handler wait while it holds a lock that other handlers need?',
    ],
  },
];
