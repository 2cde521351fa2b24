import type { Bug } from '../../harness/index.ts';
import { LaterReply } from '../../sim/index.ts';
import { type AcceptorState, Instance, type InstanceHost, type Round } from './consensus.ts';
import { Paxos } from './paxos.ts';
import type { PaxosLayers } from './reference.ts';
import { type Command, type Reply, Store } from './store.ts';

class LocalReadStore extends Store {
  override ask(command: Command): LaterReply<Reply> {
    if (command.text !== undefined) return super.ask(command);
    const reply = new LaterReply<Reply>();
    reply.answer({ number: command.number, value: this.machine.state.values[command.key] ?? '' });
    return reply;
  }
}

class PrepareSkippingInstance extends Instance {
  protected override sendPrepares(round: Round): void {
    if (round.n[0] === 1) this.sendAccepts(round);
    else super.sendPrepares(round);
  }
}

class PrepareSkippingPeer extends Paxos {
  protected override createInstance(host: InstanceHost, state: AcceptorState): Instance {
    return new PrepareSkippingInstance(host, this.rules, state);
  }
}

export const bugs: readonly Bug<PaxosLayers>[] = [
  {
    id: 'PX1',
    title: 'An acceptor replies before it saves its state',
    guarantee: 'an acceptor remembers every promise and acceptance that it has sent',
    lesson:
      'Two majorities overlap in some acceptor, but that helps only if the acceptor remembers. ' +
      'After a crash, it can tell a second proposer that it has accepted nothing.',
    scenarios: ['paxos/crash-points'],
    layers: {
      rules: {
        respond(save, send) {
          send();
          save();
        },
      },
    },
  },
  {
    id: 'PX2',
    title: 'A proposer adopts the first accepted value that it hears of',
    guarantee: 'a proposal has the value of the highest-numbered proposal in its promises',
    lesson:
      'Acceptors may have accepted different values in different rounds. If one of them is ' +
      'chosen, it is the highest-numbered one, because its proposer followed the same rule.',
    scenarios: ['paxos/values'],
    layers: { rules: { choose: ([first], own) => (first === undefined ? own : first.value) } },
  },
  {
    id: 'PX3',
    title: 'A proposer counts promises from an earlier round',
    guarantee: 'a majority has promised to accept nothing below the current number',
    lesson:
      'A promise applies only to the proposal number for which it was made. The acceptor may ' +
      'since have accepted another proposal, which the old promise does not mention.',
    scenarios: ['paxos/values', 'paxos/rivals'],
    layers: { rules: { countsPromise: () => true } },
  },
  {
    id: 'PX4',
    title: 'A proposer announces its value after the first acceptance',
    guarantee: 'a value is learned only after a majority has accepted it',
    lesson:
      'Promises make a value safe to propose, but they do not choose it. If the other accept ' +
      'requests are lost, the next proposer may find nothing and propose its own value.',
    scenarios: ['paxos/values'],
    layers: { rules: { isChosen: () => true } },
  },
  {
    id: 'PX5',
    title: 'min() ignores servers that have not been heard from',
    guarantee: 'an instance is forgotten only after every server is done with it',
    lesson:
      'A server that has been silent from the start still needs every instance. If the others ' +
      'forget the first values, it can never catch up.',
    scenarios: ['paxos/chaos'],
    layers: { rules: { min: (done) => 1 + Math.min(...done.filter((seq) => seq !== undefined)) } },
  },
  {
    id: 'PX6',
    title: 'A server replies to reads from its local state',
    guarantee: 'a read sees every write that completed before it started',
    lesson:
      'A server cannot tell whether it is behind. A read needs its own instance, because only ' +
      'that orders it after all completed writes.',
    scenarios: ['paxos/chaos'],
    seam: 'contract',
    layers: { makeStore: (...args) => new LocalReadStore(...args) },
  },
  {
    id: 'PX7',
    title: 'A proposer skips phase 1 in round 1',
    guarantee: 'a proposer asks a majority for earlier proposals before it makes its own',
    lesson:
      'Every server has its own proposal number in round 1, and a value may already have been ' +
      'chosen under a lower one. Only the lowest proposal number of all can safely skip phase 1.',
    scenarios: ['paxos/rivals'],
    seam: 'contract',
    layers: { makePaxosPeer: (...args) => new PrepareSkippingPeer(...args) },
  },
];
