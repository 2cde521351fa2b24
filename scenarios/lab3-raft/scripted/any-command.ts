import type { ScriptedTest } from '../scripted.ts';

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
