import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { figure5, throughput } from './figure.ts';
import { neverBack } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const zookeeper: Pack = definePack({
  name: 'zookeeper',
  file: 'systems/zookeeper/system.ts',
  title: 'ZooKeeper',
  scenarios: [...scenarios, throughput],
  bugs,
  lessons: [neverBack],
  figures: [figure5],
  views: [
    {
      kind: 'fields',
      title: 'Servers',
      fields: [{ name: 'role' }, { name: 'zxid' }, { name: 'clients' }],
      strip: { field: 'role', tones: { leader: 'strong', follower: 'quiet' } },
      story: [{ field: 'role', becomes: 'leader', words: 'leads' }],
    },
    words,
  ],
});
