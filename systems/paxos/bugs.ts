import type { Bug } from '../../framework/authoring/index.ts';
import { LaterReply } from '../../sim/index.ts';
import { type AcceptorState, Instance, type InstanceHost, type Round } from './consensus.ts';
import { NO_OP } from './leader.ts';
import { Paxos } from './paxos.ts';
import type { PaxosLayers } from './reference.ts';
import { type Command, type Reply, Store } from './store.ts';

class LocalReadStore extends Store {
  override ask(command: Command): LaterReply<Reply> {
    if (command.text !== undefined) return super.ask(command);
    const reply = new LaterReply<Reply>();
    reply.answer({
      number: command.number,
      value: this.machine.state.values.get(command.key) ?? '',
    });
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
      'Paxos relies on any two majorities having an acceptor in common. If that acceptor crashes ' +
      'after replying but before saving, it forgets the value that it accepted. A second ' +
      'proposer can then get a different value chosen.',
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
    title: 'A proposer adopts the first accepted value reported to it, not the highest-numbered',
    guarantee:
      'a proposer adopts the value of the highest-numbered proposal that the acceptors report in ' +
      'phase 1',
    lesson:
      'Acceptors may have accepted different values in different rounds. Once a value is chosen, ' +
      'all higher-numbered proposals have that value. The proposer must therefore adopt the ' +
      'value of the highest-numbered proposal that is reported to it.',
    scenarios: ['paxos/values', 'paxos/handovers', 'paxos/new-leaders'],
    layers: { rules: { choose: ([first], own) => (first === undefined ? own : first.value) } },
  },
  {
    id: 'PX3',
    title: 'A proposer counts promises from an earlier round',
    guarantee:
      'phase 2 starts only after a majority has promised to reject all lower proposal numbers',
    lesson:
      'A promise applies only to the proposal number for which it was made. The acceptor may ' +
      'since have accepted another proposal, which the old promise does not mention.',
    scenarios: ['paxos/values', 'paxos/rivals', 'paxos/new-leaders'],
    layers: { rules: { countsPromise: () => true } },
  },
  {
    id: 'PX4',
    title: 'A proposer announces its value as chosen after only one acceptor has accepted it',
    guarantee: 'a value is learned only after a majority has accepted it',
    lesson:
      'A value is chosen only when a majority has accepted it. If just one acceptor has accepted ' +
      "it, the next proposer's majority may not include that acceptor, and a different value can " +
      'be chosen.',
    scenarios: ['paxos/values', 'paxos/handovers'],
    layers: { rules: { isChosen: () => true } },
  },
  {
    id: 'PX5',
    title: 'A peer forgets old instances without waiting for servers that it has never heard from',
    guarantee: 'an instance is forgotten only after every server is done with it',
    lesson:
      'A server that has been unreachable from the start still needs the value of every ' +
      'instance. If the other servers forget the first instances, that server can never catch ' +
      'up.',
    scenarios: ['paxos/chaos'],
    layers: { rules: { min: (done) => 1 + Math.min(...done.filter((seq) => seq !== undefined)) } },
  },
  {
    id: 'PX6',
    title: 'A server replies to reads from its local state',
    guarantee: 'a read sees every write that completed before it started',
    lesson:
      'A server cannot know whether it has missed recent writes. A read must be chosen in its ' +
      'own Paxos instance, which orders the read after all completed writes.',
    scenarios: ['paxos/chaos'],
    seam: 'contract',
    layers: { makeStore: (...args) => new LocalReadStore(...args) },
  },
  {
    id: 'PX7',
    title: 'A proposer skips phase 1 in round 1',
    guarantee: 'a proposer asks a majority for earlier proposals before it makes its own',
    lesson:
      'Even in round 1, each server uses a different proposal number, so a value may already ' +
      "have been chosen under another server's lower number. Only the lowest possible proposal " +
      'number can safely skip phase 1.',
    scenarios: ['paxos/rivals'],
    seam: 'contract',
    layers: { makePaxosPeer: (...args) => new PrepareSkippingPeer(...args) },
  },
  {
    id: 'PX8',
    title: 'A new leader ignores an accepted value, and fills its instance with a no-op',
    guarantee: 'a new leader proposes the highest-numbered reported value in every instance',
    lesson:
      'A value may be chosen although no running server knows that. A new leader may therefore ' +
      'propose a no-op only in an instance for which no promise reports an accepted proposal.',
    scenarios: ['paxos/new-leaders'],
    layers: { rules: { inherit: () => NO_OP } },
  },
];
