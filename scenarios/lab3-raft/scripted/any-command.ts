import type { ScriptedTest } from '../scripted.ts';
import { valueText } from '../../../framework/common/value-text.ts';

/** The commands to replicate, including falsy values and a duplicate. */
const COMMANDS = [0, '', false, null, 'a', 'a', [], {}];

/** Checks that Raft treats commands as opaque values. */
export const anyCommand: ScriptedTest = {
  name: 'raft/any-command',
  description: 'servers agree on commands of any type and still have them after a restart',
  servers: 3,
  atLeast: { agreements: 2 * COMMANDS.length },
  async script(official, cluster) {
    const agreeOnAll = async (): Promise<void> => {
      for (const command of COMMANDS) await official.one(command, cluster.size, true);
    };
    await agreeOnAll();
    for (const i of cluster.ids.keys()) cluster.crash(i);
    for (const i of cluster.ids.keys()) cluster.restart(i);
    await agreeOnAll();
  },
};

/** The part of {@link anyCommand} that needs no persistence. */
export const anyValue: ScriptedTest = {
  name: 'raft/any-value',
  description: 'servers agree on commands of any type, including equal and falsy ones',
  servers: 3,
  atLeast: { agreements: COMMANDS.length },
  async script(official, cluster, t) {
    await official.agree();
    const leader = await official.checkOneLeader();
    let last = 0;
    for (const command of COMMANDS) {
      const index = (await cluster.start(leader, command))?.index ?? 0;
      const deadlineMs = t.now() + 2000 * official.limitFactor;
      const isApplied = (): boolean => official.committed(index) === cluster.size;
      while (!isApplied() && t.now() < deadlineMs) await t.sleep(20);
      const holds = index > last && isApplied() && official.isChosen(index, command);
      t.expectInTime('any value can be a command', holds, () => ({
        kind: 'a command is not applied as it was given',
        subject: { index },
        message:
          `start(${valueText(command)}) on the leader returned index ${index}, but not all ` +
          'servers applied that command as a new entry at that index',
      }));
      t.count('agreements');
      last = index;
    }
  },
};
