import type { FaultAction } from '../../../sim/index.ts';
import { markDrawn } from '../../../sim/faults/draw/drawn.ts';
import { serverIds } from '../server-ids.ts';
import type { ScriptedTest } from '../scripted.ts';

const SERVERS = 3;
const COMMANDS = 60;
const SAVED = 'saved';
/**
 * Number of crashes per server. After each start, a server crashes at a random one of its first
 * `SAVES` saves.
 */
const CRASHES = 5;
const SAVES = 25;
/**
 * Minimum and maximum time for which a crashed server stays down, in ms. It is long enough for the
 * other servers to compact the entries that the crashed server misses.
 */
const DOWN_MS = [50, 500] as const;

/**
 * Crashes servers right after a save. State that must change atomically, such as a snapshot and the
 * trimmed log, has to be written in a single save.
 */
export const crashAtSave: ScriptedTest = {
  name: 'raft/crash-at-save',
  description: 'servers crash between consecutive saves while taking frequent snapshots',
  servers: SERVERS,
  snapshotEvery: 4,
  savePoint: SAVED,
  atLeast: { agreements: COMMANDS, crashes: SERVERS },
  plan(stream) {
    const random = stream('crashes');
    const faults = serverIds(SERVERS).flatMap((node) =>
      Array.from({ length: CRASHES }, (_, i): FaultAction => {
        const [nth, downMs] = [random.between(1, SAVES), random.between(...DOWN_MS)];
        const crash = { kind: 'crash-point', point: SAVED, life: i + 1, nth, downMs } as const;
        return { id: `${node} #${i}`, node, atMs: 0, ...crash };
      }),
    );
    return { profile: 'lab-reliable', faults: markDrawn(faults) };
  },
  async script(official, { size }) {
    for (let i = 0; i < COMMANDS; i++) await official.agree(size - 1);
    await official.agree(size);
  },
};
