import { expect, test } from 'vitest';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import type { RaftView } from '../../../raft/index.ts';
import { Log } from '../../../raft/core/log.ts';
import { World } from '../../../sim/index.ts';
import { Watch } from './watch.ts';

test.each([
  ['a snapshot of unseen entries', 3, false, [/invariants on logs.*snapshot/]],
  ['an uncertain log', 0, true, [/invariants on logs.*reliably/]],
  ['an empty log', 0, false, []],
])(
  'after %s, the checks that are off are listed',
  async (_, snapshotIndex, isLogUncertain, listed) => {
    const world = new World(1, { host: nodeHost() });
    const skipped: string[] = [];
    const ignore = (): void => {};
    const watch = new Watch(
      {
        ...{ world, expect: ignore, count: ignore, probe: ignore, reveal: ignore },
        skipCheck: (check, reason) => void skipped.push(`${check} (${reason})`),
      },
      ['s0'],
    );
    const log = Object.create(new Log(0, 0, []), {
      snapshotIndex: { value: snapshotIndex },
      lastIndex: { value: snapshotIndex },
    }) as Log;
    const state = { role: 'follower', currentTerm: 1, commitIndex: snapshotIndex, log };
    const inspection = { isLogUncertain, onUncheckedState: ignore };
    const view = { ...state, beforeCuts: ignore, inspection } as unknown as RaftView;
    world.addNode('s0', () => watch.began('s0', view));
    await world.run({ untilMs: 1 });

    expect(world.failure).toBeUndefined();
    expect(skipped).toEqual(listed.map((text) => expect.stringMatching(text)));
  },
);
