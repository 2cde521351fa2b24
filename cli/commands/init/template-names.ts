import { systemNames } from '../../../scenarios/node-system-names.ts';

/** The labs that have a skeleton, each with the part that a student implements first. */
export const firstParts: Readonly<Record<string, string>> = {
  raft: '3A',
  kv: '2',
  mapreduce: '1',
  shardkv: '5A',
};

/** The name of the template for a user's own system. */
export const OWN_SYSTEM = 'system';

/** Returns the names that `init` accepts. */
export function templateNames(): string[] {
  return [...Object.keys(firstParts), OWN_SYSTEM, ...systemNames()];
}
