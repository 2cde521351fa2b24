import type { Bug } from '../../framework/authoring/index.ts';
import { firstMember, type Reply, type Request } from '../parts/group-client.ts';
import { ChainServer, type Update } from './chain.ts';
import type { ChainLayers } from './reference.ts';
import { CraqServer } from './craq.ts';

class GapSkippingServer extends ChainServer {
  protected override onForward(update: Update): void {
    if (update.sn > this.sn) this.received.delivered = update.sn - 1;
    super.onForward(update);
  }
}

class EagerHeadServer extends ChainServer {
  protected override onRepeatedUpdate(client: string, reply: Reply): void {
    this.reply(client, reply);
  }
}

class CleanVersionServer extends CraqServer {
  protected override onQuery({ number, key }: Request, client: string): void {
    this.reply(client, { number, value: this.readAt(key, 0) });
  }
}

export const bugs: readonly Bug<ChainLayers>[] = [
  {
    id: 'CR1',
    title: 'The head, instead of the tail, replies to updates',
    guarantee: 'once an update is acknowledged, every later query sees it',
    lesson:
      'The tail is the last server to receive an update, so only a reply from the tail proves ' +
      'that all servers have the update.',
    scenarios: ['chain/chaos'],
    layers: { rules: { answersUpdates: ({ isHead }) => isHead } },
  },
  {
    id: 'CR2',
    title: 'A server applies an update even if earlier updates are missing',
    guarantee:
      'the updates that a server has applied are a prefix of those that its predecessor has',
    lesson:
      'The network can lose and reorder messages. A server that applies update 5 right after ' +
      'update 3 will never apply update 4.',
    scenarios: ['chain/chaos'],
    seam: 'contract',
    layers: { makeChainServer: (...args) => new GapSkippingServer(...args) },
  },
  {
    id: 'CR3',
    title: 'The tail replies to clients without checking its lease',
    guarantee: 'a server that has been removed from the chain no longer replies to clients',
    lesson:
      'A partitioned tail keeps running, and the master cannot tell it that it has been ' +
      'replaced. To avoid serving stale data, the tail must stop replying when its lease ' +
      'expires.',
    scenarios: ['chain/cut-off', 'chain/isolate-role', 'chain/deposed-server'],
    layers: { rules: { mayAnswer: ({ isReady }) => isReady } },
  },
  {
    id: 'CR4',
    title: 'A new tail replies before it has caught up with the old tail',
    guarantee: 'a new tail has every update that the old tail replied to',
    lesson:
      'The old tail keeps replying to updates after it has sent a copy of its state. The new ' +
      'tail must receive all of those updates before it replies to any client.',
    scenarios: ['chain/new-tail'],
    layers: { rules: { mayAnswer: ({ member }) => member.lease.isHeld } },
  },
  {
    id: 'CR5',
    title: 'A CRAQ server answers a query with a version that the tail may not have',
    guarantee: 'after a query has returned a value, no later query returns an older one',
    lesson:
      'In CRAQ, any server answers queries. If a server near the head returns a version that ' +
      'has not reached the tail, a later query at a server near the tail can return an older ' +
      'version.',
    scenarios: ['craq/chaos'],
    layers: { rules: { asksTail: () => false } },
  },
  {
    id: 'CR6',
    title: 'The head replies directly to a retransmitted update',
    guarantee: 'an acknowledged update survives the failure of the head',
    lesson:
      'When a client retransmits an update, the head may still be the only server that has it. ' +
      'The reply must therefore come from the tail, as it does for the original request.',
    scenarios: ['chain/chaos'],
    seam: 'contract',
    layers: { makeChainServer: (...args) => new EagerHeadServer(...args) },
  },
  {
    id: 'CR7',
    title: 'The head, instead of the tail, replies to queries',
    guarantee: 'a query returns only updates that survive the failure of a server',
    lesson:
      'The head has updates that no other server has yet. If the head fails, a value that a ' +
      'client has already read can disappear. Throughput also drops, because the head must ' +
      'process both the updates and the queries.',
    scenarios: ['chain/chaos'],
    layers: { rules: { answersQueries: ({ isHead }) => isHead }, queried: firstMember },
  },
  {
    id: 'CR8',
    title: 'A CRAQ server answers a query of a dirty object with its last clean version',
    guarantee: 'after a query has returned a value, no later query returns an older one',
    lesson:
      'A version is committed when it reaches the tail, but other servers learn that only from ' +
      'the acknowledgement. Until then, their last clean version is older than what the tail ' +
      'has already returned.',
    scenarios: ['craq/chaos'],
    seam: 'contract',
    layers: { makeChainServer: (...args) => new CleanVersionServer(...args) },
  },
];
