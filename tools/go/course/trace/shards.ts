/** Finds the shard that an RPC of lab 5 (2025 and later) is about. */
import { shardOf } from '../../../../shardkv/index.ts';
import { integerConstantIn, maskCommentsAndLiterals } from '../../build/source-text.ts';
import { fieldOf, type Rpc } from './rpcs.ts';

/** Returns NShards from the source of shardcfg.go, if its Key2Shard still uses FNV-1a. */
export function shardCountIn(source: string): number | undefined {
  const isUsual = /\bfunc Key2Shard\([^}]*\bfnv\.New32a\(\)/.test(maskCommentsAndLiterals(source));
  return isUsual ? integerConstantIn(source, 'NShards') : undefined;
}

/**
 * Returns the shard that an RPC moves or whose key it accesses, or undefined if there is none.
 * @param shardCount undefined if it is unknown how keys are mapped to shards
 */
export function shardOfRpc(rpc: Rpc, shardCount: number | undefined): number | undefined {
  const key = fieldOf(rpc.args, 'key');
  // The controller's own keys are on a server that belongs to no group.
  if (typeof key !== 'string' || rpc.to?.startsWith('g') !== true) return movedShard(rpc);
  return shardCount === undefined ? undefined : shardOf(key, shardCount);
}

/** Returns the shard that an RPC freezes, installs or deletes. Undefined for any other RPC. */
export function movedShard({ method, args }: Rpc): number | undefined {
  const shard = /^(Freeze|Install|Delete)(Shard)?$/.test(method) && fieldOf(args, 'shard');
  return typeof shard === 'number' ? shard : undefined;
}
