import type { RuleList } from '../handout-rules.ts';

export const lab1Rules: readonly RuleList[] = [
  {
    name: 'lab 1',
    part: '1',
    handout: 'handouts/lab1-mapreduce.md#rules',
    // The map tasks whose output was on a worker's own disk run again (§3.3).
    expendableDisks: /^w\d+$/,
    rules: {
      1: [],
      2: ['the output equals the output of a sequential run'],
      3: [],
      4: [
        'an output file appears only through commit',
        'outputs are written once',
        'the output files do not change after the first process exits',
      ],
      5: [
        'map tasks run in parallel',
        'reduce tasks run in parallel',
        'both workers run map tasks',
      ],
      6: ['each map task is run once'],
      7: ['a task is reassigned only after its timeout'],
      8: [
        'no process exits before the job has finished',
        "the output exists when the course's script reads it",
      ],
      9: [],
      10: ['intermediate data passes only between workers'],
    },
    limits: [
      'the job finishes in time',
      'the job finishes after the faults have ended',
      'a worker pauses before it asks for a task again',
    ],
  },
];
