import type { Bug } from '../../../framework/pack/define-pack.ts';
import { withClerkPort, withClerkRule } from './parts.ts';

/** Known bugs in the clerk: server selection, retries and the handling of lost replies. */
export const clerks: readonly Bug[] = [
  {
    id: 'K19',
    title: 'The clerk cycles through the servers without a pause',
    guarantee: 'a clerk does not flood the servers',
    class: 'performance',
    lesson:
      'While there is no leader, every server rejects requests immediately. All clerks then ' +
      'retry as fast as the network allows, which overloads the servers during the election.',
    scenarios: ['kvraft/first-after-restart', 'kvraft/chaos-3'],
    ...withClerkPort({ pause: async () => {} }),
  },
  {
    id: 'K39',
    title: 'A request with no reply is assumed not to have been applied',
    guarantee: 'ErrVersion means that the put was definitely not applied',
    lesson:
      'A server that does not reply may be dead, partitioned or slow. It may have applied ' +
      'the put, or may apply it later. If a retry then gets ErrVersion, the clerk cannot ' +
      'tell whether its own first attempt changed the version, so it must return ErrMaybe.',
    scenarios: ['kvraft/unreliable', 'kvraft/chaos-3'],
    ...withClerkRule({ mayHaveHappened: (reply) => reply?.isMaybe === true }),
  },
  {
    id: 'K41',
    title: 'ErrWrongLeader is assumed to mean that the request was not applied',
    guarantee: 'ErrVersion means that the put was definitely not applied',
    lesson:
      'A server returns ErrWrongLeader in two cases: if it is not the leader when the ' +
      'request arrives, and if it is deposed while the request is in its log. In the second ' +
      'case, the next leader may still apply the request.',
    scenarios: ['kvraft/many-partitions-many-clients', 'kvraft/chaos-3'],
    ...withClerkRule({ mayHaveHappened: (reply) => reply === undefined }),
  },
];
