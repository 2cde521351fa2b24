import { expect, test } from 'vitest';
import { answered, log, persisted, started, voted } from '../testing/build.ts';
import { Core } from './core.ts';
import { rules } from './rules.ts';
import { NOTHING } from './state.ts';

test.each([
  [true, [[], [1, 2], [3], []]],
  [false, [[], [], [], []]],
])('if announcesCommit is %s, acknowledgements send the commit to %j', (announces, expected) => {
  const core = new Core({ ...rules, announcesCommit: () => announces }, 0, 5, NOTHING);
  core.step({ type: 'ElectionTimeout' });
  persisted(core);
  for (const from of [1, 2]) voted(core, from);
  started(core);

  // The second reply commits the entry, the third is late, and the fourth is a duplicate.
  const sent = [1, 2, 3, 3].map((from) => answered(core, from, { entries: log(1) }).requests);

  expect(sent).toMatchObject(
    expected.map((all) => all.map((to) => ({ to, args: { entries: [], leaderCommit: 1 } }))),
  );
});
