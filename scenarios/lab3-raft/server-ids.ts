/** Returns the server ids `s0`, `s1`, ..., or `g1.s0`, `g1.s1`, ... for the group `g1`. */
export function serverIds(servers: number, group?: string): string[] {
  const prefix = group === undefined ? '' : `${group}.`;
  return Array.from({ length: servers }, (_, i) => `${prefix}s${i}`);
}
