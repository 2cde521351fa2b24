import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { figures, oneRequest } from './figure.ts';
import { twoFacedPrimary } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const pbft: Pack = definePack({
  name: 'pbft',
  file: 'systems/pbft/system.ts',
  title: 'Practical Byzantine fault tolerance',
  scenarios: [...scenarios, oneRequest],
  bugs,
  figures,
  lessons: [twoFacedPrimary],
  views: [
    {
      kind: 'fields',
      title: 'Replicas',
      fields: [
        { name: 'view' },
        { name: 'phase' },
        { name: 'lies' },
        { name: 'executed' },
        { name: 'stable', title: 'stable checkpoint' },
      ],
      strip: {
        field: 'phase',
        tones: { primary: 'strong', backup: 'quiet', 'view change': 'warn', liar: 'bad' },
        beside: { name: 'view' },
      },
      story: [
        { field: 'phase', becomes: 'primary', words: 'is primary', beside: { name: 'view' } },
      ],
    },
    words,
  ],
});
