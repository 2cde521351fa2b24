import { withoutAlias } from '../../framework/definitions/define/lab-alias.ts';

/** The names of labs 1 to 5. Unlike their numbers, the names are the same in every edition. */
export const LAB_NAMES: readonly string[] = ['mapreduce', 'kv', 'raft', 'kvraft', 'shardkv'];

/** The name of lab 0, which is not part of the course. */
export const LAB_0_NAME = 'tasks';

/** Replaces a lab's name with its current number. Returns any other value unchanged. */
export function numberOfLab(value: string): string {
  if (value.toLowerCase() === LAB_0_NAME) return '0';
  const index = LAB_NAMES.indexOf(withoutAlias(value.toLowerCase()));
  return index < 0 ? value : String(index + 1);
}
