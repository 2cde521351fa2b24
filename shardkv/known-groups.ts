import type { GroupClerk, GroupClerks } from './contract.ts';

/**
 * Caches one clerk per group, so that each remembers its leader. The cache key includes the server
 * addresses, because a group can leave and rejoin with different servers.
 */
export function knownGroups(groups: GroupClerks): GroupClerks {
  const known = new Map<string, GroupClerk>();
  return (gid, servers) => {
    const name = JSON.stringify([gid, ...servers]);
    let clerk = known.get(name);
    if (clerk === undefined) known.set(name, (clerk = groups(gid, servers)));
    return clerk;
  };
}
