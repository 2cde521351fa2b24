import type { Bug } from '../../harness/index.ts';
import { firstMember, type Reply } from '../parts/group-client.ts';
import { ChainServer, type Update } from './chain.ts';
import type { ChainLayers } from './reference.ts';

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

export const bugs: readonly Bug<ChainLayers>[] = [
  {
    id: 'CR1',
    title: 'The head replies to updates',
    guarantee: 'every later query sees an acknowledged update',
    lesson: 'The tail receives an update last, so only its reply proves that all servers have it.',
    scenarios: ['chain/chaos'],
    layers: { rules: { answersUpdates: ({ isHead }) => isHead } },
  },
  {
    id: 'CR2',
    title: 'A server applies any update that is newer than its last one',
    guarantee: "a server's history is a prefix of its predecessor's",
    lesson: 'Links lose and reorder messages. A server that skips a gap loses the updates in it.',
    scenarios: ['chain/chaos'],
    seam: 'contract',
    layers: { makeChainServer: (...args) => new GapSkippingServer(...args) },
  },
  {
    id: 'CR3',
    title: 'The tail replies without a lease',
    guarantee: 'a server that has been replaced replies to no client',
    lesson:
      'A tail that is cut off is still running, and no message can tell it that it has been ' +
      'replaced. Only the expiry of its lease stops it in time.',
    scenarios: ['chain/cut-off', 'chain/isolate-role'],
    layers: { rules: { mayAnswer: ({ isReady }) => isReady } },
  },
  {
    id: 'CR4',
    title: 'A new tail replies before the handover',
    guarantee: 'a new tail has every update that the old tail replied to',
    lesson:
      'The old tail keeps replying to updates after it has sent a copy of its state. The new ' +
      'tail must receive all of those updates before it replies to any client.',
    scenarios: ['chain/new-tail'],
    layers: { rules: { mayAnswer: ({ member }) => member.lease.isHeld } },
  },
  {
    id: 'CR5',
    title: 'A query of a dirty object returns its newest version',
    guarantee: 'after a query has returned a value, no later query returns an older one',
    lesson:
      'An object is dirty while its newest version has not reached the tail. If a server near ' +
      'the head returns that version, a later query near the tail can return an older one.',
    scenarios: ['craq/chaos'],
    layers: { rules: { asksTail: () => false } },
  },
  {
    id: 'CR6',
    title: 'The head replies to a repeated update',
    guarantee: 'an acknowledged update survives the failure of the head',
    lesson:
      'The head may be the only server that has the update. The reply must come from the tail.',
    scenarios: ['chain/chaos'],
    seam: 'contract',
    layers: { makeChainServer: (...args) => new EagerHeadServer(...args) },
  },
  {
    id: 'CR7',
    title: 'The head replies to queries',
    guarantee: 'a query returns only updates that survive the failure of a server',
    lesson:
      'The head has updates that no other server has yet. If it fails, a value that a client has ' +
      'read disappears. The head also does all the work, so throughput drops.',
    scenarios: ['chain/chaos'],
    layers: { rules: { answersQueries: ({ isHead }) => isHead }, queried: firstMember },
  },
];
