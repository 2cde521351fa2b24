import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { agreement, calls, duel } from './figure.ts';
import { chosenForGood } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const paxos: Pack = definePack({
  name: 'paxos',
  file: 'systems/paxos/system.ts',
  title: 'Paxos',
  scenarios: [...scenarios, agreement],
  bugs,
  lessons: [chosenForGood],
  figures: [calls, duel],
  views: [
    {
      kind: 'fields',
      title: 'Servers',
      fields: [
        { name: 'proposer' },
        { name: 'learned', title: 'last value' },
        { name: 'executed', title: 'commands' },
        { name: 'done', title: 'done with' },
        { name: 'min', title: 'remembers from' },
      ],
      strip: {
        field: 'proposer',
        tones: { idle: 'quiet', prepares: 'warn', 'asks to accept': 'strong' },
      },
      story: [{ field: 'learned', words: 'learns the value of instance' }],
    },
    {
      kind: 'table',
      name: 'instances',
      title: 'Acceptors',
      key: 'instance',
      columns: [{ name: 'promised' }, { name: 'accepted' }, { name: 'value' }],
    },
    words,
  ],
});
