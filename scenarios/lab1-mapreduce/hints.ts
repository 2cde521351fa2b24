import type { Hint } from '../../framework/pack/pack.ts';
import { labHints } from '../handout-rules.ts';

/** Debugging hints for students. Each hint lists the checks for whose failure it is shown. */
export const hints: readonly Hint[] = labHints([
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
  },
  {
    checks: [
      'no process exits before the job has finished',
      "the output exists when the course's script reads it",
    ],
    guarantee: 'the workers and the coordinator keep running until every task is complete',
    source: 'lab 1: TestEarlyExit',
    part: '1',
    tests: ['TestEarlyExit'],
  },
  {
    checks: ['workers do not panic'],
    guarantee: 'a worker does not panic while the job is running',
    source: 'lab 1: the rules for the coordinator and its workers',
    part: '1',
    tests: [],
  },
  {
    checks: ['each map task is run once'],
    guarantee: 'a task is reassigned only after its worker has timed out',
    source: 'MapReduce §3.3; lab 1: the task timeout of ten seconds',
    part: '1',
    tests: ['TestJobCount'],
  },
  {
    checks: ['a worker pauses before it asks for a task again'],
    guarantee: 'an idle worker does not flood the coordinator with requests',
    source: 'lab 1: idle workers sleep between requests',
    part: '1',
    tests: [],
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
  },
  {
    checks: ['the job finishes in time'],
    when: ({ activity }) => activity['crashes'] === 0,
    guarantee: 'the job finishes: every request gets a prompt reply, and every task is assigned',
    source: 'lab 1: the rules for the coordinator and its workers',
    part: '1',
    tests: ['TestWc', 'TestIndexer', 'TestMapParallel'],
  },
  {
    checks: ['the job finishes after the faults have ended', 'the job finishes in time'],
    guarantee: 'the job finishes as long as at least one worker is alive',
    source: 'MapReduce §3.3',
    part: '1',
    tests: ['TestCrashWorker'],
  },
  {
    checks: ['a task is reassigned only after its timeout'],
    guarantee: 'each attempt of a task gets the whole task timeout',
    source: 'MapReduce §3.3; lab 1: job.expiryMs',
    part: '1',
    tests: [],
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
  },
]);
