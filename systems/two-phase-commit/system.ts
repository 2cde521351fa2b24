import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { blocking, costs, messages } from './figure.ts';
import { preparedMustWait } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const twoPhaseCommit: Pack = definePack({
  name: 'two-phase-commit',
  file: 'systems/two-phase-commit/system.ts',
  title: 'Two-phase commit with two-phase locking',
  scenarios: [...scenarios, costs],
  bugs,
  lessons: [preparedMustWait],
  figures: [messages, blocking],
  views: [
    {
      kind: 'fields',
      title: 'Workers and coordinators',
      fields: [{ name: 'transaction' }, { name: 'state' }],
      strip: {
        field: 'state',
        tones: { PREPARED: 'strong', BLOCKED: 'bad', COMMITTED: 'good', ABORTED: 'quiet' },
        beside: { name: 'transaction' },
      },
      story: [
        { field: 'state', becomes: 'BLOCKED', words: 'must wait', beside: { name: 'transaction' } },
      ],
    },
    words,
  ],
});
