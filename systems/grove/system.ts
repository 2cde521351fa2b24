import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { change, replacement } from './figure.ts';
import { readsWithoutARound } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const grove: Pack = definePack({
  name: 'grove',
  file: 'systems/grove/system.ts',
  title: "Grove's key/value store",
  scenarios: [...scenarios, replacement],
  bugs,
  figures: [change],
  lessons: [readsWithoutARound],
  views: [
    {
      kind: 'fields',
      title: 'Replicas',
      fields: [{ name: 'role' }, { name: 'epoch' }, { name: 'next' }, { name: 'committed' }],
      strip: {
        field: 'role',
        tones: { primary: 'strong', backup: 'good', sealed: 'warn' },
        beside: { name: 'epoch' },
      },
      story: [
        { field: 'role', becomes: 'primary', words: 'is primary', beside: { name: 'epoch' } },
      ],
    },
    words,
  ],
});
