import { definePack, type Pack } from '../../harness/index.ts';
import { bugs } from './bugs.ts';
import { admission, hotPartition, steps, stepsInARow } from './figure.ts';
import { oldRequest } from './lesson.ts';
import { scenarios } from './scenario.ts';
import { words } from './words.ts';

export const dynamodb: Pack = definePack({
  name: 'dynamodb',
  file: 'systems/dynamodb/system.ts',
  title: 'DynamoDB',
  scenarios: [...scenarios, steps, hotPartition],
  figures: [stepsInARow, admission],
  bugs,
  lessons: [oldRequest],
  views: [
    {
      kind: 'fields',
      title: 'The ledger and the partitions',
      fields: [{ name: 'transaction' }, { name: 'state' }],
      strip: {
        field: 'state',
        tones: {
          COMMITTING: 'strong',
          CANCELLING: 'warn',
          COMMITTED: 'good',
          CANCELLED: 'quiet',
          WRITTEN: 'good',
        },
        beside: { name: 'transaction' },
      },
    },
    words,
  ],
});
