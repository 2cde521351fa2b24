import { lab1Rules } from '../lab1-mapreduce/rules.ts';
import { lab2Rules } from '../lab2-kv/rules.ts';
import { lab3Rules } from '../lab3-raft/rules.ts';
import { lab4Rules } from '../lab4-kvraft/rules.ts';
import { lab5Rules } from '../lab5-shardkv/rules.ts';

export const lists = [lab1Rules, lab2Rules, lab3Rules, lab4Rules, lab5Rules].flat();

/** The part of a lab that each numbered rule belongs to, by the rule's title. */
export const partsOfRules: ReadonlyMap<string, string> = new Map(
  lists.flatMap(({ name, part, rules }) =>
    Object.keys(rules).map((number) => [`rule ${number} of ${name}`, part] as const),
  ),
);
