import { describe, expect, test } from 'vitest';
import { asked, follower, installed, sent } from '../testing/build.ts';

describe.each([
  ['AppendEntries', sent],
  ['InstallSnapshot', installed],
])('§8: a follower redirects clients to the sender of an %s', (_method, deliver) => {
  test('until it learns of a later term', () => {
    const core = follower();
    deliver(core, { term: 2, leaderId: 2 });
    deliver(core, { term: 1, leaderId: 1 });
    expect(core.state.leaderId).toBe(2);
    asked(core, { term: 3 });
    expect(core.state.leaderId).toBeUndefined();
  });

  test('until it starts an election', () => {
    const core = follower();
    deliver(core, { leaderId: 2 });
    core.step({ type: 'ElectionTimeout' });
    expect(core.state.leaderId).toBeUndefined();
  });
});
