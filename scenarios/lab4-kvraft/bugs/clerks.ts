import type { Bug } from '../../../harness/define/define-pack.ts';
import { withClerkPort, withClerkRule } from './parts.ts';

/** Known bugs in the clerk: server selection, retries and the handling of lost replies. */
export const clerks: readonly Bug[] = [
  {
    id: 'K19',
    title: 'The clerk goes round the servers without a pause',
    guarantee: 'a clerk does not flood the servers',
    class: 'performance',
    lesson:
      'Without a leader every server answers at once that it does not lead. All clerks then ' +
      'ask as fast as the network answers, and keep those busy who have to elect one.',
    scenarios: ['kvraft/first-after-restart', 'kvraft/chaos-3'],
    ...withClerkPort({ pause: async () => {} }),
  },
  {
    id: 'K39',
    title: 'A request without an answer is taken for one not executed',
    guarantee: 'ErrVersion says that the put was definitely not executed',
    lesson:
      'A server that does not answer may be dead, cut off, or merely slow; it may have carried ' +
      'the request out, or will. After such an attempt only OK is certain.',
    scenarios: ['kvraft/unreliable', 'kvraft/chaos-3'],
    ...withClerkRule({ mayHaveHappened: (reply) => reply?.isMaybe === true }),
  },
  {
    id: 'K41',
    title: 'ErrWrongLeader is taken for: not executed',
    guarantee: 'ErrVersion says that the put was definitely not executed',
    lesson:
      'A server says so before it has started a request, and also when it was deposed with the ' +
      'request in its log. In the second case the next leader may execute it.',
    scenarios: ['kvraft/many-partitions-many-clients', 'kvraft/chaos-3'],
    ...withClerkRule({ mayHaveHappened: (reply) => reply === undefined }),
  },
];
