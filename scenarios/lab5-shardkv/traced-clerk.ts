import type { Tester } from '../../framework/definitions/define/tester.ts';
import { tracedResult } from '../../framework/definitions/recording/layer-call.ts';
import type { Gid, GroupClerk } from '../../shardkv/index.ts';

const METHODS = ['get', 'put', 'freezeShard', 'installShard', 'deleteShard'] as const;

/** Wraps a group's clerk, so that a trace has the results that it returns to the user's code. */
export function tracedGroupClerk(
  { world, hasReplacedLayers }: Pick<Tester<unknown, unknown>, 'world' | 'hasReplacedLayers'>,
  node: string,
  gid: Gid,
  clerk: GroupClerk,
): GroupClerk {
  if (!hasReplacedLayers) return clerk;
  // A proxy keeps any members that the user has added to their own clerk.
  return new Proxy(clerk, {
    get(_, key) {
      const member: unknown = Reflect.get(clerk, key);
      const method = METHODS.find((name) => name === key);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        const result = Reflect.apply(member, clerk, args) as Promise<unknown>;
        const call = { name: `the clerk of g${gid}: ${method}`, args: args[0], isRoutine: true };
        return method === undefined ? result : tracedResult(world, node, call, result);
      };
    },
  });
}
