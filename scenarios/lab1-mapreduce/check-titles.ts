import type { CheckTitles } from '../../harness/judge/check-titles.ts';

/** The wording that reports use for the checks of lab 1. */
export const checkTitles: CheckTitles = {
  'the job is done once the world has healed': 'the job finishes after the faults have ended',
  'the job is done in time': 'the job finishes in time',
  'the output is that of the sequential run': 'the output equals the output of a sequential run',
  'nobody leaves before the job is done': 'no process exits before the job has finished',
  'workers pause before they ask again': 'a worker pauses before it asks for a task again',
  'outputs are final when the first one leaves':
    'the output files do not change after the first process exits',
  'the outputs one after the other are in order': 'the concatenated output files are sorted',
};
