/**
 * @module
 * The sharded key/value service (lab 5): configurations, replica groups that own shards, the
 * controller that moves shards, and the clerk that finds them.
 */
export {
  checkConfig,
  configText,
  FIRST_NUM,
  InvalidConfig,
  ownerOf,
  parseConfig,
  shardOf,
  type ConfigNum,
  type Gid,
  type ShardConfig,
} from './config.ts';
export { movesBetween, type Move } from './rebalance.ts';
export type {
  ChangeResult,
  CtrlerRequestListener,
  DeleteArgs,
  DeleteReply,
  FreezeArgs,
  FreezeReply,
  GivesUp,
  GroupClerk,
  GroupClerks,
  GroupView,
  InstallArgs,
  InstallReply,
  MakeGroupClerk,
  MakeShardClerk,
  MakeShardCtrler,
  MakeShardGroup,
  OldConfig,
  Part,
  Refused,
  ShardCtrler,
  ShardGroup,
  ShardGroupHost,
  ShardLayers,
  ShardView,
  Tried,
  WrongGroup,
} from './contract.ts';
export { makeShardGroup } from './group-server.ts';
export { makeGroupClerk } from './group-clerk.ts';
export { makeShardClerk } from './shard-clerk.ts';
export { makeShardCtrler } from './ctrler.ts';
export { shardInvariant, type ShardState } from './invariant.ts';
