import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { figures, logging } from './figure.ts';
import { twoAlive } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const vmFt: Pack = definePack({
  name: 'vm-ft',
  file: 'systems/vm-ft/system.ts',
  title: 'VMware FT',
  scenarios: [...scenarios, logging],
  bugs,
  figures,
  lessons: [twoAlive],
  views: [
    {
      kind: 'fields',
      title: 'Hosts',
      fields: [{ name: 'role' }, { name: 'generation' }, { name: 'live', title: 'alone since' }],
      strip: {
        field: 'role',
        tones: { primary: 'strong', backup: 'good', spare: 'quiet' },
        beside: { name: 'generation' },
      },
      story: [{ field: 'live', words: 'goes live alone in generation' }],
    },
    words,
  ],
});
