/** Your SUNDR client. README.md describes the task. */
import type { Grant, MakeSundrClient, SundrServer } from 'faultlab/systems/sundr';

export const makeSundrClient: MakeSundrClient = (env, config) => {
  const server = env.peer<SundrServer>(config.server);
  // Your code here: load what you remember about your own last operation with env.disk.load.

  async function lock(): Promise<Grant> {
    for (;;) {
      const grant = await server.call('lock', {});
      if (grant !== undefined && grant !== null) return grant;
      await env.sleep(10);
    }
  }

  return {
    async fetch(_owner, _name) {
      await lock();
      // Your code here: verify the version structure list that `lock` returns, read the file, and
      // commit a new version structure. Throw new ServerMisbehaved(reason) if a check fails.
      return '';
    },
    async modify(_name, _content) {
      await lock();
      // Your code here: verify the version structure list that `lock` returns, store the new
      // blocks, and commit a new version structure.
    },
  };
};
