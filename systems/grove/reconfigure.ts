/** The reconfiguration protocol. Any node may run it at any time, even concurrently with others. */
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { firstMember, GroupClient } from '../parts/group-client.ts';
import type { Group } from '../parts/membership.ts';
import type { Configuration, WriteResult } from './configuration.ts';

/**
 * The settings that all nodes share. `masters` is the list of nodes that clients ask for the
 * current configuration, which in Grove is just the configuration service.
 */
export interface GroveGroup extends Group {
  readonly masters: readonly [string];
  /** The target number of servers per configuration. As few as two are used if others are down. */
  readonly replicas: number;
}

const RETRY_MS = 10;
const ATTEMPTS = 3;

/** The number of the next reconfiguration that each incarnation of a node starts. */
const nextNumbers = new WeakMap<Env, number>();

/** The places at which scenarios can crash a node that is changing the configuration. */
export const reconfigurationPoints: readonly string[] = ['config:after-seal', 'config:after-write'];

/**
 * Replaces the configuration with the first reachable servers of `candidates`.
 * @returns true if the new configuration has a primary. Otherwise the caller may try again
 */
export async function reconfigure(
  env: Env,
  { masters: [service], replicas }: GroveGroup,
  candidates: readonly string[],
): Promise<boolean> {
  const call = async <T>(node: string, method: string, request: object): Promise<T | undefined> => {
    for (let i = 0; i < ATTEMPTS; i++) {
      const reply = await env.call(node, method, request);
      if (reply !== undefined) return reply as T;
    }
    return undefined;
  };
  const probes = await Promise.all(candidates.map((node) => env.call(node, 'epoch', {})));
  const servers = candidates.filter((_, i) => probes[i] !== undefined).slice(0, replicas);

  // 1. Reserve a new epoch.
  const number = nextNumbers.get(env) ?? firstRequestNumber(env);
  nextNumbers.set(env, number + 1);
  const change = `${env.id}.${number}`;
  const reserved = await call<Configuration>(service, 'reserve', { change });
  // Never shrink to a single server, because its failure would leave no copy of the state.
  if (servers.length < Math.min(2, replicas) || reserved === undefined) return false;
  const { epoch } = reserved;

  // 2. Seal one server of the old configuration, and fetch its state. A commit needs all servers,
  // so any one of them has every committed operation.
  let state: unknown;
  for (const old of env.random.shuffle(reserved.servers)) {
    state ??= await call(old, 'getState', { epoch });
  }
  env.point('config:after-seal');
  if (state === undefined) return false;

  // 3. Install the fetched state on all servers of the new configuration.
  const results = await Promise.all(servers.map((id) => call(id, 'setState', { epoch, state })));
  if (!results.every((isInstalled) => isInstalled === true)) return false;

  // 4. Store the new configuration at the service, retrying until the old leases have expired.
  for (;;) {
    const result = await call<WriteResult>(service, 'writeConfig', { epoch, servers });
    if (result === 'written') break;
    if (result === 'stale') return false;
    await env.sleep(result ?? RETRY_MS);
  }
  env.point('config:after-write');

  // 5. Make the first server the primary.
  return (await call(servers[0]!, 'becomePrimary', { epoch, servers })) === true;
}

/**
 * Runs the failure detector. It periodically writes a test key, and starts a reconfiguration
 * whenever no such write has succeeded for `silenceMs`.
 */
export async function monitor(
  env: Env,
  group: GroveGroup,
  servers: readonly string[],
  silenceMs: number,
): Promise<void> {
  const client = new GroupClient(env, group);
  let writtenAt = -Infinity;
  /** The first candidate of the next attempt, if an outage has had one already. */
  let next: number | undefined;
  const write = (): void =>
    client.ask(firstMember, 'write', 'alive', '', () => {
      writtenAt = env.monotonic();
      next = undefined;
      env.setTimer(silenceMs / 4, write);
    });
  write();
  for (let round = 0; ; round++) {
    if (env.monotonic() - writtenAt >= silenceMs) {
      // Rotate the candidates, so that a slow server is not chosen again every time.
      const first = (next ?? round) % servers.length;
      next = first + 1;
      await reconfigure(env, group, [...servers.slice(first), ...servers.slice(0, first)]);
      writtenAt = env.monotonic();
    }
    await env.sleep(silenceMs / 4);
  }
}
