import { expect, test } from 'vitest';
import { NO_RECORDING } from '../../../framework/definitions/recording/recording.ts';
import { withKinds } from './earlier-recording.ts';

test('a recording of version 0.6.0 gets the fields and the kinds of its values', () => {
  const reads = [
    { name: 'args.Term', value: '3', from: 7 },
    { name: 'rf.applyCh', value: 'chan {…}' },
    { name: 'data', value: '[12 bytes #1z]' },
  ];
  const writes = [{ name: 'rf.log[2]', value: '{Term: 3}', old: '{Term: 2}' }];
  const event = { event: 1, steps: [[0] as const], dependencies: [{ id: 1, reads, writes }] };

  expect(withKinds({ ...NO_RECORDING, events: [event] }).events[0]!.dependencies).toMatchObject([
    {
      reads: [{ field: 'Term', kind: undefined, from: 7 }, { kind: 'opaque' }, { kind: 'encoded' }],
      writes: [{ field: 'log', kind: 'object', old: '{Term: 2}' }],
    },
  ]);
});
