import type { View } from '../../framework/pack/view.ts';
import { kvWords } from '../lab2-kv/message-labels.ts';
import { raftViews } from '../lab3-raft/views.ts';
import { shardCluster } from './cluster-view.ts';
import { shardWords } from './message-labels.ts';

/** The viewer's panels for shards and their groups. */
export const shardViews: readonly View[] = [
  { kind: 'ownership', title: 'Shards', numbers: 'config' },
  ...raftViews,
  kvWords,
  shardWords,
  shardCluster,
];
