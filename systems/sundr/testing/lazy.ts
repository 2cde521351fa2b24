/** A client that checks signatures, hashes and its own last version, but compares no vectors. */
import {
  type Block,
  type MakeSundrClient,
  ServerMisbehaved,
  type SundrServer,
} from '../contract.ts';

export const makeSundrClient: MakeSundrClient = (env, config) => {
  const server = env.peer<SundrServer>(config.server);
  const own = env.disk.load('own', { signed: 0, committed: 0 });
  async function retrieve(hash: string | undefined): Promise<Block | undefined> {
    if (!hash) return undefined;
    for (;;) {
      const block = await server.call('retrieve', { hash });
      if (block === undefined) continue;
      if (block === null || config.hash(block) !== hash) throw new ServerMisbehaved('wrong block');
      return block;
    }
  }
  async function operate(owner: string, name: string, content?: string): Promise<string> {
    for (; ; await env.sleep(env.random.between(5, 20))) {
      const grant = await server.call('lock', {});
      if (!grant) continue;
      if (!grant.list.every(config.verify)) throw new ServerMisbehaved('wrong signature');
      const versions = new Map(grant.list.map(({ by, content: version }) => [by, version]));
      if ((versions.get(env.id)?.vector[env.id] ?? 0) < own.committed)
        throw new ServerMisbehaved('rollback');
      const table = (await retrieve(versions.get(owner)?.handle)) as
        | Record<string, string>
        | undefined;
      const found = ((await retrieve(table?.[name])) as string | undefined) ?? '';
      let handle = versions.get(env.id)?.handle ?? '';
      if (content !== undefined) {
        const next = { ...table, [name]: config.hash(content) };
        if (!(await server.call('store', { blocks: [content, next] }))) continue;
        handle = config.hash(next);
      }
      const vector = Object.fromEntries(
        [...versions].map(([by, version]) => [by, version.vector[by]!]),
      );
      vector[env.id] = ++own.signed;
      env.disk.save('own', JSON.stringify(own));
      if (
        !(await server.call('commit', {
          lock: grant.lock,
          structure: config.sign({ handle, vector }),
        }))
      )
        continue;
      own.committed = own.signed;
      env.disk.save('own', JSON.stringify(own));
      return found;
    }
  }
  return {
    fetch: operate,
    modify: async (name, content) => void (await operate(env.id, name, content)),
  };
};
