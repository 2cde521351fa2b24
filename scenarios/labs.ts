import type { Pack } from '../framework/pack/pack.ts';
import { lab1 } from './lab1-mapreduce/pack.ts';
import { lab2 } from './lab2-kv/pack.ts';
import { lab3 } from './lab3-raft/pack.ts';
import { lab4 } from './lab4-kvraft/pack.ts';
import { lab5 } from './lab5-shardkv/pack.ts';

/** The packs of the five labs, in course order. They load much faster than the whole catalogue. */
export const labPacks: readonly Pack[] = [lab1, lab2, lab3, lab4, lab5];
