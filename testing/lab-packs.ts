import type { Pack } from '../harness/define/pack.ts';

/** Loads the pack of each lab on demand. The labs are in course order. */
export const labPacks: Readonly<
  Record<'mapreduce' | 'kv' | 'raft' | 'kvraft' | 'shardkv', () => Promise<Pack>>
> = {
  mapreduce: async () => (await import('../scenarios/lab1-mapreduce/pack.ts')).lab1,
  kv: async () => (await import('../scenarios/lab2-kv/pack.ts')).lab2,
  raft: async () => (await import('../scenarios/lab3-raft/pack.ts')).lab3,
  kvraft: async () => (await import('../scenarios/lab4-kvraft/pack.ts')).lab4,
  shardkv: async () => (await import('../scenarios/lab5-shardkv/pack.ts')).lab5,
};
