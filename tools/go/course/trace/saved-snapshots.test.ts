import { expect, test } from 'vitest';
import { SavedSnapshot } from './saved-snapshots.ts';

const saveAt = (step: number) => ({ node: 's0', owner: 1, site: { step, stack: [] } });
const [NONE, FIRST, SECOND] = [0, 1, 2].map((n) => ({ size: 10 * n, checksum: n }));

/** Returns a server that has saved a snapshot up to index 9. */
function compacted(): SavedSnapshot {
  const server = new SavedSnapshot();
  server.saved(FIRST, saveAt(1));
  server.logStartsAfter(9);
  return server;
}

test('saving the same snapshot again, or only the state, loses nothing', () => {
  const server = compacted();
  server.saved(FIRST, saveAt(2));
  server.saved(undefined, saveAt(3));
  server.logStartsAfter(9);
  expect(server.loss).toBeUndefined();
});

test('the first save that empties the snapshot is blamed, until a new one is saved', () => {
  const server = compacted();
  server.saved(NONE, saveAt(2));
  server.saved(NONE, saveAt(3));
  server.logStartsAfter(9);
  expect(server.loss).toMatchObject({ isErased: true, site: { step: 2 } });
  server.saved(SECOND, saveAt(4));
  expect(server.loss).toBeUndefined();
});

test('a shortened log is blamed only once it is saved with the old snapshot', () => {
  const server = compacted();
  server.logStartsAfter(19);
  expect(server.loss).toBeUndefined();
  server.saved(FIRST, saveAt(2));
  server.logStartsAfter(19);
  expect(server.loss).toMatchObject({ isErased: false, site: { step: 2 } });
});

test('the snapshot may be saved after the state, or before the log is shortened', () => {
  const server = compacted();
  server.saved(FIRST, saveAt(2));
  server.saved(SECOND, saveAt(3));
  server.logStartsAfter(9);
  server.saved(SECOND, saveAt(4));
  server.logStartsAfter(19);
  expect(server.loss).toBeUndefined();
});
