import { synchronous } from '../../../raft/factory.ts';
import {
  type MakeRaft,
  raftOf,
  raftPorts,
  raftRules,
  type RaftPorts,
} from '../../../raft/index.ts';
import { type Entry, withPort } from './parts.ts';

/** A Raft that sends only one request at a time and queues the others. */
const serially: MakeRaft = (...args) => {
  const waiting: (() => void)[] = [];
  const call: RaftPorts['call'] = (env, peer, method, request, done) => {
    const send = (): void => {
      raftPorts.call(env, peer, method, request, (reply) => {
        waiting.shift();
        waiting[0]?.();
        done(reply);
      });
    };
    waiting.push(send);
    if (waiting.length === 1) send();
  };
  return raftOf({ rules: raftRules, ports: { ...raftPorts, call } })(...args);
};

function nothing(): void {}

/** Known bugs in how often, and in which order, requests are sent. */
export const messages: readonly Entry[] = [
  {
    id: 'R43',
    title: 'Requests are sent one at a time',
    seam: 'port',
    guarantee: 'a dead server does not delay the others',
    class: 'liveness',
    lesson:
      'An RPC to a dead server takes seconds to fail. A leader that waits for it before ' +
      'making the next call sends no heartbeats in the meantime and is deposed.',
    scenarios: ['raft/fail-agree', 'raft/chaos-5'],
    layers: { makeRaft: synchronous(serially) },
  },
  {
    id: 'R45',
    title: 'Every entry is sent three times',
    guarantee: 'each command is sent to each peer only once',
    class: 'performance',
    lesson:
      'Sending each entry several times masks message loss, but it multiplies the traffic, ' +
      'which hurts most under high load.',
    scenarios: ['raft/rpc-bytes'],
    ...withPort({
      call: (env, peer, method, args, done) => {
        raftPorts.call(env, peer, method, args, done);
        const { entries = [] } = args as { readonly entries?: readonly unknown[] };
        const copies = entries.length > 0 ? 2 : 0;
        for (let i = 0; i < copies; i++) raftPorts.call(env, peer, method, args, nothing);
      },
    }),
  },
];
