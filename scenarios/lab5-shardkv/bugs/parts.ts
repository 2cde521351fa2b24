import {
  type CtrlerPorts,
  ctrlerPorts,
  type CtrlerRules,
  ctrlerRules,
  type GroupPorts,
  groupPorts,
  type GroupRules,
  groupRules,
  shardClerk,
  shardClerkPorts,
  type ShardClerkRules,
  shardClerkRules,
  shardCtrler,
  shardGroup,
  type ShardLayers,
} from '../../../shardkv/index.ts';

type BuggyCode = Partial<ShardLayers>;

/** Returns the reference group server with some decision functions or I/O functions replaced. */
export const withGroup = (
  rules: Partial<GroupRules>,
  ports: Partial<GroupPorts> = {},
): BuggyCode => ({
  makeShardGroup: shardGroup({ ...groupRules, ...rules }, { ...groupPorts, ...ports }),
});

/** Returns the reference controller with one decision function replaced. */
export const withCtrlerRule = (rule: Partial<CtrlerRules>): BuggyCode => ({
  makeShardCtrler: shardCtrler({ ...ctrlerRules, ...rule }, ctrlerPorts),
});

/** Returns the reference controller with one of its functions for moving shards replaced. */
export const withCtrlerPort = (port: Partial<CtrlerPorts>): BuggyCode => ({
  makeShardCtrler: shardCtrler(ctrlerRules, { ...ctrlerPorts, ...port }),
});

/** Returns the reference clerk with one decision function replaced. */
export const withClerkRule = (rule: Partial<ShardClerkRules>): BuggyCode => ({
  makeShardClerk: shardClerk({ ...shardClerkRules, ...rule }, shardClerkPorts),
});
