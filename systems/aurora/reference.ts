import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { GroupCaller } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { MakeAuroraWriter, Volume } from './contract.ts';
import { ReadReplica, type ReplicaConfig } from './replica.ts';
import { type StorageConfig, StorageNode } from './storage.ts';
import { SESSION_PREFIX, Writer } from './writer.ts';

/**
 * The factories for Aurora's components, which a known bug can replace. A user's implementation
 * provides only `makeAuroraWriter`.
 */
export interface AuroraLayers {
  readonly makeAuroraWriter: MakeAuroraWriter;
  /** Marks the part `smart-storage` as implemented. */
  readonly hasSmartStorage: boolean;
  readonly makeStorageNode: (env: Env, config: StorageConfig) => StorageNode;
  readonly makeReadReplica: (env: Env, config: ReplicaConfig) => ReadReplica;
}

export const auroraLayers: AuroraLayers = {
  makeAuroraWriter: (env, config) => new Writer(env, config),
  hasSmartStorage: true,
  makeStorageNode: (env, config) => new StorageNode(env, config),
  makeReadReplica: (env, config) => new ReadReplica(env, config),
};

export const WRITERS: readonly string[] = ['w0', 'w1'];
export const REPLICAS: readonly string[] = ['r0'];
export const RETRY_MS = 80;

/**
 * Returns a volume whose storage nodes are `s0`, `s1`, ... With 6 copies, the write quorum is 4 and
 * the read quorum is 3. With 3 copies, both quorums are 2.
 */
export function volumeOf(groupCount: number, copies: 3 | 6 = 6): Volume {
  const groups = Array.from({ length: groupCount }, (_, group) =>
    Array.from({ length: copies }, (_, i) => `s${group * copies + i}`),
  );
  const quorums =
    copies === 6 ? { writeQuorum: 4, readQuorum: 3 } : { writeQuorum: 2, readQuorum: 2 };
  return { groups, ...quorums, lal: 100, retryMs: RETRY_MS };
}

/** Returns the availability zone of a storage node: `A`, `B` or `C`. */
export function zoneOf(node: string, copies: number = 6): string {
  return 'ABC'[Math.floor((3 * (Number(node.slice(1)) % copies)) / copies)]!;
}

/** Returns the other nodes of a storage node's protection group. */
export function peersOf(node: string, { groups }: Volume): string[] {
  return groups.find((nodes) => nodes.includes(node))!.filter((other) => other !== node);
}

/** Creates a client that retries until it gets a reply. Read-only transactions go to `readers`. */
export function makeClient(
  env: Env,
  readers: readonly string[] = WRITERS,
): (steps: readonly Step[]) => Promise<readonly number[]> {
  const caller = new GroupCaller(env, 2 * RETRY_MS);
  let number = firstRequestNumber(env);
  return (steps) => {
    checkSteps(steps);
    const reserved = steps.find(({ key }) => key.startsWith(SESSION_PREFIX));
    if (reserved !== undefined) {
      throw new RangeError(
        `the key "${reserved.key}" is reserved for the writer; use a key that does not start ` +
          `with "${SESSION_PREFIX}"`,
      );
    }
    const nodes = steps.every(({ add }) => add === undefined) ? readers : WRITERS;
    const request = { client: env.id, number: ++number, steps };
    return new Promise((resolve) => caller.ask(nodes, 'transact', request, resolve));
  };
}
