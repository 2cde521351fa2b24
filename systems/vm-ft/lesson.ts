import {
  CORRECT,
  type Lesson,
  longestWaitMs,
  multipleChoice,
  textRequest,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { append, cutApart, newCart, run, takeover } from './lesson-runs.ts';

export const twoAlive: Lesson = {
  name: 'two-hosts-alive',
  title: 'A backup that replays every instruction',
  source: 'VMware FT §2.1 to §2.3',
  text:
    "A shop's server keeps carts, and gives each cart a random order number. The program was " +
    'written for one machine, and cannot be changed. If that machine fails, another one should ' +
    'continue so exactly that no customer notices. VMware FT does this by running the same ' +
    'virtual machine, the guest, on two hosts.',
  run,
  names: {
    c0: 'Ann',
    c1: 'Bob',
    c2: 'Cleo',
    k0: 'cart',
    'c0.0': 'tea',
    'c1.0': 'milk',
    'c2.0': 'eggs',
  },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the hosts',
      cast: [
        { nodes: ['h0'], text: 'The primary. Its guest serves the clients.' },
        {
          nodes: ['h1'],
          text:
            'The backup. It runs a copy of the guest, and discards the outputs. Both hosts can ' +
            'reach one shared disk.',
        },
        { nodes: ['c0'], text: 'A client. She reads the cart.' },
      ],
      panels: ['Logging channel'],
      windowMs: [0, 8],
      say:
        'Two copies of a program stay equal if they get the same inputs at the same ' +
        'instructions. The primary therefore logs every packet, timer interrupt, clock reading ' +
        'and random number, and the backup replays that log.',
      highlight: [
        { message: 'packet', to: 'h0' },
        { message: 'entry', note: 'log entries' },
        { message: 'reply' },
      ],
    },
    {
      name: 'clock',
      act: 'Leave the clock out of the log',
      setup:
        'The guest reads the clock while it handles a request. To shorten the log, let each host ' +
        'supply its own time.',
      change: { bug: 'VM5' },
      panels: ['Logging channel'],
      ask: multipleChoice('Does the backup remain an exact copy?', {
        'Yes, if the clocks are synchronized':
          'The backup runs each instruction later than the primary, so even a perfect clock ' +
          'gives it another time.',
        'No, its guest gets another value': CORRECT,
        'Yes, the next log entry repairs it':
          "The log contains only inputs. It never copies the guest's memory, so a difference " +
          'stays.',
      }),
      windowMs: [0, 20],
      say:
        'One different value is enough to send the two guests down different paths. Everything ' +
        'that is not deterministic must come from the log.',
      highlight: [
        { message: 'entry', note: 'log without the time' },
        { node: 'h1', note: 'no longer a copy' },
        { panel: 'Logging channel', note: 'no entry for the clock' },
      ],
      reason: 'but the primary',
      violation: 'After the same number of instructions, the two guests are in different states.',
    },
    {
      name: 'reply-at-once',
      act: 'Let the primary reply at once',
      setup:
        'The log stops reaching h1. Bob opens a new cart, and h0 sends him its order number ' +
        'without waiting. Then h0 crashes, h1 takes over, and Cleo opens the same cart.',
      change: { bug: 'VM1', ...newCart, moves: takeover },
      panels: ['Requests'],
      ask: multipleChoice('Which order number does Cleo get?', {
        "Bob's number, by replay": 'The log entry with that random number never reached h1.',
        'None, because h1 halts':
          'h1 cannot know that entries are missing. To h1, the log simply ends.',
        'A different number': CORRECT,
      }),
      windowMs: [99, 290],
      askAtMs: 141,
      say:
        "h1 continued from a state before Bob's request, and drew a new number. Losing the end " +
        'of the log is harmless only if no client has seen its effects.',
      highlight: [
        { message: 'reply', to: 'c1' },
        { message: 'reply', to: 'c2' },
        { panel: 'Requests', ids: ['c1', 'c2'], note: 'one cart, two numbers' },
      ],
      reason: 'c2 saw that get {key:k0}',
      violation:
        'Bob and Cleo got different order numbers for the same cart, so the failure was visible.',
    },
    {
      name: 'output-rule',
      formerNumber: 1,
      act: 'Apply the Output Rule',
      setup:
        'The paper makes the primary hold back each output for a while. Bob adds milk, and the ' +
        'guest on h0 computes its reply.',
      change: { moves: [append(100)] },
      panels: ['Logging channel', 'Requests'],
      ask: multipleChoice('What is the earliest safe moment to send the reply?', {
        'When h1 has acknowledged the log': CORRECT,
        'When h0 has sent the log to h1':
          'The entries could still be lost, as in the previous step.',
        'When h1 has computed the reply too':
          'That is safe, but later than necessary. h1 can finish replaying before it takes over.',
      }),
      windowMs: [99, 112],
      say:
        'h0 logs the output itself, and sends the reply once h1 has acknowledged that entry. ' +
        'From then on, h1 can reach the same state by replay, whatever happens to h0.',
      highlight: [
        { message: 'packet', to: 'h0', note: 'add milk' },
        { message: 'entry', note: 'log entry 29: output' },
        { message: 'received', note: 'got entry 29' },
        { message: 'reply' },
        { panel: 'Logging channel', indexes: [29], note: 'the reply waited for this entry' },
      ],
    },
    {
      name: 'cut-apart',
      formerNumber: 2,
      act: 'Cut the hosts off from each other',
      setup:
        'The log stops reaching h1 again, now with the Output Rule. Bob can still reach both ' +
        'hosts, and adds milk.',
      change: { moves: [cutApart, append(110)] },
      panels: ['Outputs', 'Requests'],
      ask: multipleChoice('Which host replies in the next 50 ms?', {
        'Only h0': 'h0 gets no acknowledgement from h1, so it may not release any output.',
        'Neither host': CORRECT,
        'Only h1': 'h1 is still the backup, which takes its inputs only from the log.',
      }),
      windowMs: [99, 160],
      askAtMs: 100.1,
      say:
        'The guest on h0 keeps running, but h0 holds its first output, a write to the shared ' +
        'disk. Bob has seen nothing, so h1 could still take over unnoticed.',
      highlight: [
        { panel: 'Outputs', ids: ['h0'], note: 'waiting for an acknowledgement' },
        { message: 'packet', to: 'h0', note: 'add milk' },
        { message: 'entry' },
        { node: 'c1', note: 'no reply' },
      ],
    },
    {
      name: 'timeout-only',
      act: 'Take over after a timeout',
      setup:
        'A host cannot wait forever. Try the obvious rule: after 100 ms without a message from ' +
        'its peer, a host goes live, which means that it serves clients alone. Bob can reach ' +
        'only h0, and Cleo only h1.',
      change: {
        bug: 'VM4',
        ...newCart,
        moves: [
          {
            do: 'partition',
            atMs: 100,
            sides: [
              ['h0', 'c1'],
              ['h1', 'c2'],
            ],
          },
          textRequest('get', 220),
          textRequest('get', 240),
        ],
      },
      panels: ['Requests'],
      windowMs: [160, 260],
      say:
        'A broken link looks exactly like a crashed peer, from both ends, so both hosts went ' +
        'live. There are now two independent shops. This is called split brain.',
      highlight: [
        { message: 'reply', to: 'c1' },
        { message: 'reply', to: 'c2' },
        { panel: 'Requests', ids: ['c1', 'c2'], note: 'one cart, two numbers' },
      ],
      reason: 'c2 saw that get {key:k0}',
      violation: 'Bob and Cleo got different order numbers for the same cart.',
    },
    {
      name: 'test-and-set',
      formerNumber: 3,
      act: 'Ask the shared disk first',
      setup:
        'Before a host goes live, it now performs a test-and-set on the shared disk. This sets a ' +
        'flag and reports, in one step, whether the flag was already set.',
      change: { moves: [cutApart, append(110)] },
      panels: ['Test-and-set on the shared disk', 'Requests'],
      ask: multipleChoice('Both hosts time out. Which one goes live?', {
        'Always the primary':
          'Then the backup could never replace a primary that has really crashed.',
        'The one with the longer log':
          'The hosts cannot compare their logs. The Output Rule makes either one a safe choice.',
        'The first to reach the disk': CORRECT,
      }),
      windowMs: [160, 250],
      say:
        'The disk breaks the tie. The winner goes live and replies to Bob. The loser stops its ' +
        'guest, although it has not failed.',
      highlight: [
        { node: 'h0', note: 'goes live' },
        { node: 'h1', note: 'stops its guest' },
        { message: 'reply' },
        { panel: 'Test-and-set on the shared disk', ids: ['h0', 'h1'] },
      ],
      shows: [{ node: 'h0', fields: { live: 1 }, byMs: 250 }],
    },
    {
      name: 'timeout',
      act: 'Change the failure timeout',
      setup:
        'The primary crashes, and Bob adds milk just afterwards. He repeats his request until a ' +
        'host replies.',
      change: {
        params: { ...run.params, chaosMs: 1000 },
        moves: [{ do: 'crash', node: 'h0', atMs: 100 }, append(110)],
      },
      panels: ['Test-and-set on the shared disk', 'Requests'],
      slider: {
        label: 'Failure timeout',
        stops: [50, 100, 200, 400].map((timeoutMs) => ({
          label: `${timeoutMs} ms`,
          change: { params: { timeoutMs } },
          windowMs: [99, 200 + timeoutMs],
        })),
        initial: 1,
        measure: {
          label: "Bob's wait",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'append'),
        },
      },
      say:
        'Bob notices the crash only as a delay, which is mostly the timeout. Because of the ' +
        'test-and-set, a short timeout is safe. Its cost is that a brief hiccup stops a healthy ' +
        'guest.',
      highlight: [{ message: 'reply', from: 'h1' }],
    },
  ],
  challenge,
};
