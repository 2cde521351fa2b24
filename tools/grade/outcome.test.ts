import { expect, test } from 'vitest';
import { placeIn } from './outcome.ts';

const OURS = 'file:///x/node_modules/faultlab/dist/sim/network/record-shape.js';

/**
 * Builds a stack trace that contains the graded code's frames, `own`. It also has frames of Node
 * and of the simulator, and an error message that looks like a frame.
 */
const stackWith = (...own: string[]): string =>
  [
    'Error: see (other.ts:9:9)',
    '    at copy (file:///x/node_modules/faultlab/dist/sim/network/payload.js:63:19)',
    `    at Object.eval [as copy] (eval at compiled (${OURS}:69:22), <anonymous>:3:31)`,
    '    at Array.map (<anonymous>)',
    '    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)',
    ...own.map((frame) => `    at ${frame}`),
  ].join('\n');

test.each([
  ['MyRaft.start (mine/my raft(1).ts:3:14)', 'mine/my raft(1).ts:3:14'],
  ['async MyRaft.start (../part.ts:3:14)', '../part.ts:3:14'],
  ['async part.ts:3:14', 'part.ts:3:14'],
  ['raft.ts:3:14', 'raft.ts:3:14'],
  ['labs (1)/raft.ts:3:14', 'labs (1)/raft.ts:3:14'],
  ['6.5840/raft1.(*Raft).ticker (raft1/raft.go:3)', 'raft1/raft.go:3'],
])('a failure is located at the first frame in user code: %s', (frame, place) => {
  expect(placeIn(stackWith(frame, 'later (other.ts:1:1)'))).toBe(place);
});

test('a frame in a bundled library is used only if there is no other', () => {
  const library = 'lib (node_modules/lib/index.js:1:1)';

  expect(placeIn(stackWith(library, 'mine (raft.ts:3:14)'))).toBe('raft.ts:3:14');
  expect(placeIn(stackWith(library))).toBe('node_modules/lib/index.js:1:1');
});

test('a stack without user code gives no location', () => {
  expect(placeIn(stackWith())).toBeUndefined();
  expect(placeIn(undefined)).toBeUndefined();
});
