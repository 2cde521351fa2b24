import { expect, test } from 'vitest';
import type { CtrlerRequestListener, ShardConfig, ShardCtrler } from '../../shardkv/index.ts';
import type { World } from '../../sim/index.ts';
import { CtrlerObserver } from './ctrler-observer.ts';

/** A request for shard 0 to the server of a group, and the `Err` of its reply. */
type Request = readonly [method: string, gid: number, num: number, err?: string];

const config = (num: number, owner: number): ShardConfig => ({ num, shards: [owner], groups: {} });

/**
 * Lets a controller with its own connections move shard 0 from group 1 to group 2, while a rival
 * wants it at group 3. Returns the checks that fail, and those that are turned off.
 */
async function findingsOf(requests: readonly Request[]): Promise<string[]> {
  const findings: string[] = [];
  const observer = new CtrlerObserver(
    {
      expect: (check, holds) => void (holds || findings.push(check)),
      skipCheck: () => void findings.push('off'),
      world: { events: 0, kernel: { isTraced: false } } as World,
    },
    Number,
  );
  let current = config(1, 1);
  let send!: CtrlerRequestListener;
  const own: ShardCtrler = {
    onRequest: (listener) => void (send = listener),
    query: () => Promise.resolve(current),
    initConfig: () => Promise.resolve(),
    changeConfigTo: () => Promise.resolve({ err: 'OK' }),
    initController: () => Promise.resolve(false),
  };
  const ctrler = observer.ctrler('c0', own);
  await ctrler.initConfig(current);
  await ctrler.query();
  await Promise.all([2, 3].map((owner) => ctrler.changeConfigTo(config(2, owner))));
  for (const [method, gid, num, err = 'OK'] of requests) {
    send(String(gid), method, { shard: 0, num })({ err });
  }
  current = config(2, 2);
  await ctrler.query();
  return findings;
}

const FREEZE: Request = ['freezeShard', 1, 2];
const INSTALL: Request = ['installShard', 2, 2];
const DELETE: Request = ['deleteShard', 1, 2];

test.each<[string, Request[], string[]]>([
  ['a complete move', [FREEZE, INSTALL, DELETE], []],
  [
    'a delete after an install that only a follower has replied to',
    [FREEZE, ['installShard', 2, 2, 'ErrWrongLeader'], DELETE],
    ['a controller deletes a shard only after its install has succeeded'],
  ],
  ['no install', [FREEZE], ['a configuration becomes current only after its shards have moved']],
  [
    "an install for the rival's configuration",
    [FREEZE, ['installShard', 3, 2], INSTALL],
    ['shards move only for the configuration that becomes current'],
  ],
  ['an RPC with another name', [FREEZE, ['Transfer', 2, 2], DELETE], ['off']],
  ['the number of the old configuration', [['freezeShard', 1, 1]], ['off']],
])('checks the direct requests of a controller with %s', async (_case, requests, findings) => {
  expect(await findingsOf(requests)).toEqual(findings);
});
