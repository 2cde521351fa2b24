import type { Bug } from '../../../framework/pack/define-pack.ts';
import { rsmRules } from '../../../raft/index.ts';
import { withRsmPort, withRsmRule } from './parts.ts';

/** Known bugs in matching Raft's applied entries to the requests that wait for them. */
export const replies: readonly Bug[] = [
  {
    id: 'K1',
    title: 'Pending requests are matched by log index alone',
    guarantee: 'each request receives its own result',
    lesson:
      "An index can be reused when a new leader overwrites a deposed leader's entry. The " +
      'result at that index then belongs to a different request.',
    scenarios: ['rsm/leader-partition', 'kvraft/chaos-5'],
    ...withRsmRule({ isSame: () => true }),
  },
  {
    id: 'K3',
    title: 'A deposed leader reports its pending requests as not applied',
    guarantee: 'a definite error means that the request was not applied',
    lesson:
      'A deposed leader does not know the outcome of its entries, because the next leader may ' +
      'still commit them. It must report the outcome as unknown, and the clerk must return ' +
      'ErrMaybe.',
    scenarios: ['rsm/deposed-under-way', 'kvraft/chaos-3'],
    ...withRsmRule({ mayHappen: () => false }),
  },
  {
    id: 'K27',
    title: 'A request that a snapshot may cover is reported as not applied',
    guarantee: 'a definite error means that the request was not applied',
    lesson:
      'A server that installs a snapshot does not see the individual entries that the ' +
      'snapshot covers. If a request is waiting for one of those entries, the server cannot ' +
      'tell whether the request was applied, so it must report the outcome as unknown.',
    scenarios: ['rsm/overtaken-by-snapshot'],
    ...withRsmRule({
      mayHappen: (waiting, why) => why !== 'snapshot' && rsmRules.mayHappen(waiting, why),
    }),
  },
  {
    id: 'K7',
    title: 'The handler registers for the result after starting the request',
    guarantee: 'every applied request gets a reply',
    class: 'liveness',
    lesson:
      'Starting a request and registering for its result must be atomic. Otherwise the ' +
      'request can be applied first. Its result is then dropped, and the handler waits ' +
      'forever.',
    scenarios: ['rsm/basic'],
    ...withRsmPort({
      start(env, start, wait) {
        const waiting = start();
        if (waiting !== undefined) env.setTimer(env.random.between(0, 3), () => wait(waiting));
      },
    }),
  },
  {
    id: 'K29',
    title: 'The server does not check for lost leadership',
    guarantee: 'every request eventually gets a reply',
    class: 'liveness',
    lesson:
      'After another server becomes leader, nothing may ever be committed at the index that a ' +
      'request is waiting for. The handler must watch the term as well as the log.',
    scenarios: ['rsm/leader-partition', 'rsm/deposed-under-way'],
    ...withRsmRule({ hasLostLeadership: () => false }),
  },
];
