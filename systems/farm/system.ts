import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { commit, messages, reads } from './figure.ts';
import { oneSided } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const farm: Pack = definePack({
  name: 'farm',
  file: 'systems/farm/system.ts',
  title: 'FaRM',
  scenarios: [...scenarios, commit],
  bugs,
  figures: [messages, reads],
  lessons: [oneSided],
  views: [
    {
      kind: 'fields',
      title: 'Machines',
      fields: [
        { name: 'is' },
        { name: 'configuration' },
        { name: 'transaction' },
        { name: 'state' },
      ],
      strip: {
        field: 'is',
        tones: { member: 'good', recovering: 'warn', out: 'bad' },
        beside: { name: 'configuration' },
      },
      story: [
        { field: 'is', becomes: 'recovering', words: 'stops', beside: { name: 'configuration' } },
        { field: 'is', becomes: 'out', words: 'learns that it was removed' },
        { field: 'state', becomes: 'ABORTED', words: 'aborts', beside: { name: 'transaction' } },
      ],
    },
    words,
  ],
});
