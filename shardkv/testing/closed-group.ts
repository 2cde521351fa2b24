import { synchronous } from '../../raft/factory.ts';
import type { MakeShardGroup } from '../contract.ts';

/** Wraps a group's servers so that they expose no `view`, like a black-box implementation. */
export function closedGroup(make: MakeShardGroup): MakeShardGroup {
  const closed: MakeShardGroup = (env, host) => {
    const { handlers, getState } = make(env, host);
    return { handlers, getState };
  };
  return synchronous(closed, make.isSynchronous === true);
}
