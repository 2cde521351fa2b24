import type { Env } from '../../../sim/index.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { RpcFaults } from './rpc-faults.ts';
import { ScriptedNode } from './scripted-node.ts';
import type { VersionedClerk } from './versioned-kv.ts';

const KEY = 'k';

/** The second client starts this many ms after the first, while a fault holds the first one up. */
const RIVAL_AFTER_MS = 200;

class Writer extends ScriptedNode<VersionedClerk> {
  private writes = 0;

  async version(): Promise<number> {
    return (await this.ask((clerk) => clerk.get(KEY))).version;
  }

  async update(): Promise<void> {
    const version = await this.version();
    await this.ask((clerk) => clerk.put(KEY, `${this.id}-${this.writes++}`, version));
  }
}

/**
 * Lets a client read and write one key, in as many rounds as `faults` needs. It meets each fault
 * twice: with a rival that overwrites the key meanwhile, and alone, so that its retries succeed.
 */
export async function writeInRounds(
  t: Tester<unknown, unknown>,
  makeClerk: (env: Env) => VersionedClerk,
  faults: RpcFaults,
): Promise<void> {
  const [first, rival] = [new Writer(t, 'c0', makeClerk), new Writer(t, 'c1', makeClerk)];
  const alone = (): Promise<void> => first.update();
  const withRival = (): Promise<unknown> =>
    Promise.all([alone(), t.sleep(RIVAL_AFTER_MS).then(() => rival.update())]);
  await alone();
  for (const work of [withRival, alone]) await faults.inRounds(work, () => first.version());
}
