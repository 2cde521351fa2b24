import type { Pack } from '../harness/define/pack.ts';
import { chainReplication } from '../systems/chain-replication/pack.ts';
import { grove } from '../systems/grove/pack.ts';
import { chardonnay } from '../systems/chardonnay/pack.ts';
import { farm } from '../systems/farm/pack.ts';
import { dynamodb } from '../systems/dynamodb/pack.ts';
import { paxos } from '../systems/paxos/pack.ts';
import { pbft } from '../systems/pbft/pack.ts';
import { spanner } from '../systems/spanner/pack.ts';
import { transactions } from '../systems/transactions/pack.ts';
import { twoPhaseCommit } from '../systems/two-phase-commit/pack.ts';
import { vmFt } from '../systems/vm-ft/pack.ts';
import { zookeeper } from '../systems/zookeeper/pack.ts';
import { lab1 } from './lab1-mapreduce/pack.ts';
import { lab2 } from './lab2-kv/pack.ts';
import { lab3 } from './lab3-raft/pack.ts';
import { lab4 } from './lab4-kvraft/pack.ts';
import { lab5 } from './lab5-shardkv/pack.ts';

/** All built-in packs: the labs in course order, followed by the other systems. */
export const packs: readonly Pack[] = [
  lab1,
  lab2,
  lab3,
  lab4,
  lab5,
  chainReplication,
  paxos,
  pbft,
  twoPhaseCommit,
  vmFt,
  spanner,
  farm,
  chardonnay,
  dynamodb,
  transactions,
  zookeeper,
  grove,
];
