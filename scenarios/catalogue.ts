import type { Pack } from '../framework/pack/pack.ts';
import { aurora } from '../systems/aurora/system.ts';
import { chainReplication } from '../systems/chain-replication/system.ts';
import { frangipani } from '../systems/frangipani/system.ts';
import { gfs } from '../systems/gfs/system.ts';
import { grove } from '../systems/grove/system.ts';
import { chardonnay } from '../systems/chardonnay/system.ts';
import { farm } from '../systems/farm/system.ts';
import { dynamodb } from '../systems/dynamodb/system.ts';
import { paxos } from '../systems/paxos/system.ts';
import { pbft } from '../systems/pbft/system.ts';
import { raftBeyond } from '../systems/raft-beyond/system.ts';
import { spanner } from '../systems/spanner/system.ts';
import { transactions } from '../systems/transactions/system.ts';
import { twoPhaseCommit } from '../systems/two-phase-commit/system.ts';
import { vmFt } from '../systems/vm-ft/system.ts';
import { zookeeper } from '../systems/zookeeper/system.ts';
import { sundr } from '../systems/sundr/system.ts';
import { certificateTransparency } from '../systems/certificate-transparency/system.ts';
import { bitcoin } from '../systems/bitcoin/system.ts';
import { blockstack } from '../systems/blockstack/system.ts';
import { consistency } from '../systems/consistency/system.ts';
import { cops } from '../systems/cops/system.ts';
import { memcache } from '../systems/memcache/system.ts';
import { spark } from '../systems/spark/system.ts';
import { ray } from '../systems/ray/system.ts';
import { lambda } from '../systems/lambda/system.ts';
import { lab0 } from './lab0-tasks/pack.ts';
import { labPacks } from './labs.ts';

/** All built-in packs: the labs in course order, followed by the other systems. */
export const packs: readonly Pack[] = [
  lab0,
  ...labPacks,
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
  spark,
  ray,
  lambda,
  zookeeper,
  grove,
  raftBeyond,
  blockstack,
  bitcoin,
  consistency,
  cops,
  memcache,
  gfs,
  frangipani,
  aurora,
  certificateTransparency,
  sundr,
];
