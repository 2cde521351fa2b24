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

type Wrong = Partial<ShardLayers>;

/** Returns the reference group server with some rules or ports replaced. */
export const withGroup = (rules: Partial<GroupRules>, ports: Partial<GroupPorts> = {}): Wrong => ({
  makeShardGroup: shardGroup({ ...groupRules, ...rules }, { ...groupPorts, ...ports }),
});

/** Returns the reference controller with one rule replaced. */
export const withCtrlerRule = (rule: Partial<CtrlerRules>): Wrong => ({
  makeShardCtrler: shardCtrler({ ...ctrlerRules, ...rule }, ctrlerPorts),
});

/** Returns the reference controller with one of its functions for moving shards replaced. */
export const withCtrlerPort = (port: Partial<CtrlerPorts>): Wrong => ({
  makeShardCtrler: shardCtrler(ctrlerRules, { ...ctrlerPorts, ...port }),
});

/** Returns the reference clerk with one rule replaced. */
export const withClerkRule = (rule: Partial<ShardClerkRules>): Wrong => ({
  makeShardClerk: shardClerk({ ...shardClerkRules, ...rule }, shardClerkPorts),
});
