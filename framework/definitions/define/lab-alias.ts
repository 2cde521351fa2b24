/** Replaces `kvsrv`, which is the name of lab 2's folder, with `kv`, also in `kvsrv/chaos`. */
export function withoutAlias(name: string): string {
  return name.replace(/^kvsrv(?=(\/[^.]*)?$)/, 'kv');
}
