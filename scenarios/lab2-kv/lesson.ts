import type {
  Challenge,
  ClusterState,
  DeliveredMessage,
  Lesson,
  Move,
  RunSpec,
} from '../../framework/authoring/index.ts';
import type { PutArgs, PutReply } from '../../kvsrv/index.ts';
import { scriptedClient } from './cluster-view.ts';

const dropRequest: Move = { do: 'drop', from: 'c0', to: 'server', type: 'put', n: 0 };
const dropReply: Move = { do: 'drop', from: 'server', to: 'c0', type: 'put.reply', n: 0 };

/** The time after which a client gives up on a reply. */
const RETRY_MS = 100;

/** Returns the replies to puts that were sent again in order to take the free lock. */
function lateReplies({ messages }: ClusterState): PutReply[] {
  const isLate = ({ type, atMs, request }: DeliveredMessage): boolean =>
    type === 'put.reply' && atMs > RETRY_MS && (request as PutArgs).version === 0;
  return messages.filter(isLate).map(({ content }) => content as PutReply);
}

const challenge: Challenge = {
  title: 'Give one lock to two clients',
  text:
    'Two clients race for a lock, which each takes with a conditional put. This lock treats ' +
    'ErrMaybe as success. Make both clients hold it at once.',
  run: {
    scenario: 'lock/chaos',
    seed: '1',
    params: { chaosMs: 600 },
    world: { profile: 'steady' },
    edits: {
      withoutFaults: true,
      clients: ['c0', 'c1'].map((id) => {
        return { id, settings: {}, intents: [{ op: 'hold', locks: ['l0'], holdMs: 300 }] };
      }),
    },
  },
  bug: 'LK1',
  goal: { check: 'at most one client holds a lock at a time' },
  maxMoves: 1,
  hints: [
    'A put returns ErrMaybe when its retransmission is rejected.',
    'Press Step until both puts are in flight, and make one client retransmit its put.',
  ],
  names: { c0: 'Ann', c1: 'Bob', l0: 'printer' },
  milestones: [
    {
      text: 'A client gets no reply to its first put, and sends it again',
      isReached: (state) => lateReplies(state).length > 0,
    },
    {
      text: 'The server rejects that put, because the lock is taken',
      isReached: (state) => lateReplies(state).some(({ err }) => err === 'ErrVersion'),
    },
  ],
  diff: {
    file: 'kvsrv/lock-rules.ts',
    correct: "hasAcquired: (outcome) =>\n  outcome === 'OK',",
    buggy: "hasAcquired: (outcome) =>\n  outcome === 'OK' ||\n  outcome === 'ErrMaybe',",
  },
  solution: [dropRequest],
  debrief:
    'The retransmitted put was rejected because the other client had taken the lock. After ' +
    'ErrMaybe, a client must read the key to see who holds the lock.',
};

/** Bob tries to book the seat shortly after Ann. */
const race: Partial<RunSpec> = {
  edits: { withoutFaults: true, clients: [scriptedClient('c0', 10, 'put k0')] },
  moves: [{ do: 'request', atMs: 5 }],
};

/** A lesson on versioned puts, and on why a clerk returns ErrMaybe after a retransmission. */
export const errMaybe: Lesson = {
  name: 'err-maybe',
  title: 'Booking a seat over a lossy network',
  source: 'Lab 2',
  text:
    'A theatre stores who has booked a seat on one key/value server. The seat must never be ' +
    'sold twice, and each customer wants to know whether she has it. But customers act at the ' +
    'same time, and the network can lose any message.',
  run: {
    scenario: 'kv/chaos',
    seed: '1',
    params: { chaosMs: 300 },
    world: { profile: 'steady' },
    edits: { withoutFaults: true, clients: [scriptedClient('c0', 10, 'put k0', 'get k0')] },
  },
  names: { c0: 'Ann', c1: 'Bob', k0: 'seat', 'c0.0': 'Ann', 'c1.0': 'Bob' },
  steps: [
    {
      name: 'book',
      act: 'Book the seat',
      cast: [
        { nodes: ['server'], text: 'Stores a value and a version for each key.' },
        { nodes: ['c0'], text: 'A client. She writes with put, and reads with get.' },
      ],
      windowMs: [0, 5],
      say:
        'A version counts the writes of a key. Ann\'s put says "write this only if the version ' +
        'is still 0". It is, so the server stores her name as version 1.',
      highlight: [{ message: 'put' }, { message: 'put.reply' }],
    },
    {
      name: 'no-versions',
      act: 'Do without versions',
      change: { ...race, bug: 'KV5' },
      setup:
        'This server never advances the version, so it accepts every put. Bob also believes ' +
        'that the seat is free, and books it just after Ann.',
      panels: ['Client operations'],
      windowMs: [0, 8],
      say: "Bob's put overwrites Ann's. A delayed or repeated old put would do the same damage.",
      highlight: [{ message: 'put' }, { message: 'put.reply' }],
      reason: 'two puts succeeded at version 0',
      violation: 'Ann and Bob have both been told that the seat is theirs.',
    },
    {
      name: 'versions',
      act: 'Repeat the race with versions',
      change: race,
      windowMs: [0, 8],
      say:
        "Bob's put expects version 0, but the key has version 1. The server changes nothing, " +
        'and replies ErrVersion. Of all puts that name one version, at most one succeeds.',
      highlight: [{ message: 'put' }, { message: 'put.reply' }],
    },
    {
      name: 'lost-request',
      formerNumber: 1,
      act: 'Lose the request',
      change: { moves: [dropRequest] },
      setup: 'Ann is alone again, and her put is lost. She gets no reply, so she sends it again.',
      windowMs: [0, 152],
      say: 'The server sees the put for the first time, applies it, and replies OK.',
      highlight: [
        { message: 'put', note: 'put, lost' },
        { message: 'put', note: 'same put again' },
        { message: 'put.reply' },
        { panel: 'Keys on the server', ids: ['k0'], note: 'applied once' },
      ],
    },
    {
      name: 'lost-reply',
      formerNumber: 2,
      act: 'Lose the reply',
      change: { moves: [dropReply] },
      setup:
        'This time the put arrives, but its reply is lost. To Ann that looks exactly the same, ' +
        'so she sends the put again.',
      ask: {
        question: 'What does the server do with the second copy?',
        options: ['It writes version 2', 'It repeats its OK', 'It replies ErrVersion'],
        answer: 'It replies ErrVersion',
        whyNot: {
          'It writes version 2': 'The copy still expects version 0, which no longer matches.',
          'It repeats its OK': 'The server keeps no record of clients, so it cannot spot a copy.',
        },
      },
      windowMs: [0, 152],
      say:
        'The version makes the retry harmless. But Ann would get the same reply if her first ' +
        'put had been lost and Bob had booked. Her client library therefore reports ErrMaybe.',
      highlight: [
        { message: 'put', note: 'put' },
        { message: 'put.reply', note: 'OK, lost' },
        { message: 'put', note: 'same put again' },
        { message: 'put.reply' },
        { panel: 'Client operations', ids: ['c0'], note: 'Ann cannot know the outcome' },
      ],
    },
    {
      name: 'pass-on',
      formerNumber: 3,
      act: 'Pass the error on to Ann',
      change: { bug: 'KV1', moves: [dropReply] },
      setup: 'This client library has no ErrMaybe. It reports whatever the server replied last.',
      windowMs: [0, 400],
      say:
        'ErrVersion promises that the put had no effect. The library may report it only if the ' +
        'server rejected the first transmission.',
      highlight: [
        { panel: 'Client operations', ids: ['c0'], note: 'a rejected put is visible' },
        { message: 'put.reply', note: 'OK, lost' },
        { message: 'put.reply' },
      ],
      reason: 'put of that value at version 0 returned ErrVersion',
      violation: 'Ann is told that her booking failed, and yet the seat is booked in her name.',
    },
    {
      name: 'resolve',
      act: 'Resolve the doubt',
      change: { moves: [dropReply] },
      setup: 'With the correct library, Ann has received ErrMaybe.',
      ask: {
        question: 'How can she find out whether she has the seat?',
        options: ['Send the put a third time', 'Read the key', 'Wait for the lost reply'],
        answer: 'Read the key',
        whyNot: {
          'Send the put a third time': 'It would be rejected again in either case.',
          'Wait for the lost reply': 'The server never sends a reply again on its own.',
        },
      },
      windowMs: [152, 200],
      say:
        'A get changes nothing, so it is always safe to repeat. Ann finds her own name. This ' +
        'works because she wrote a value that no other client would write.',
      highlight: [{ message: 'get' }, { message: 'get.reply' }],
    },
  ],
  challenge,
};
