import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { figure5, leaderHard } from './figure.ts';
import { commitWait } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const spanner: Pack = definePack({
  name: 'spanner',
  file: 'systems/spanner/system.ts',
  title: 'Spanner',
  scenarios: [...scenarios, leaderHard],
  bugs,
  lessons: [commitWait],
  figures: [figure5],
  views: [
    {
      kind: 'fields',
      title: 'Replicas',
      fields: [{ name: 'role' }, { name: 'safeTime', title: 't_safe' }],
      strip: { field: 'role', tones: { leader: 'strong', replica: 'quiet' } },
      story: [{ field: 'role', becomes: 'leader', words: 'has the lease of its group' }],
    },
    words,
  ],
});
