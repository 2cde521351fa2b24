import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { hotKey, runTwice } from './figure.ts';
import { wholeEpochs } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const chardonnay: Pack = definePack({
  name: 'chardonnay',
  file: 'systems/chardonnay/system.ts',
  title: 'Chardonnay',
  scenarios: [...scenarios, hotKey],
  figures: [runTwice],
  bugs,
  lessons: [wholeEpochs],
  views: [
    {
      kind: 'fields',
      title: 'Ranges and epochs',
      fields: [
        { name: 'epoch' },
        { name: 'role' },
        { name: 'transaction' },
        { name: 'state' },
        { name: 'readers' },
      ],
      strip: {
        field: 'state',
        tones: { PREPARED: 'warn', COMMITTED: 'good', ABORTED: 'quiet' },
        beside: { name: 'transaction' },
      },
      story: [
        {
          field: 'readers',
          becomes: 'waiting',
          words: 'lets a reader wait until it has the decision',
          beside: { name: 'transaction' },
        },
        { field: 'role', becomes: 'leader', words: 'has the lease of its range' },
        { field: 'state', becomes: 'ABORTED', words: 'aborts', beside: { name: 'transaction' } },
      ],
    },
    words,
  ],
});
