import { CORRECT, type Lesson, multipleChoice } from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { crashS0, dropAcceptTo, proposeAtS2, run } from './lesson-runs.ts';

export const chosenValue: Lesson = {
  name: 'chosen-for-good',
  title: 'Agreeing on one value while servers crash',
  source: 'Paxos Made Simple §2.2, §2.4, §2.5',
  text:
    'Three servers must agree on one lunch order. Ann wants pizza and Bob wants sushi, and each ' +
    'may ask any server. Either order is fine, but once one is chosen it must never change, even ' +
    'if a server crashes or messages are lost. This problem is called consensus.',
  run,
  names: { c0: 'Ann', c1: 'Bob', c2: 'Cleo', 'c0.0': 'pizza', 'c1.0': 'sushi', 'c2.0': 'curry' },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the servers',
      cast: [
        {
          nodes: ['s0', 's1', 's2'],
          text:
            'Servers. Each votes on proposals as an acceptor. A server that a client asks also ' +
            'acts as a proposer.',
        },
        { nodes: ['c0'], text: 'A client. She asks s0 to propose pizza.' },
      ],
      windowMs: [0, 0.4],
      say:
        'There is no fixed leader. Any two of the three servers, a majority, can make the ' +
        'decision, so one server may be down.',
      highlight: [{ message: 'start' }],
    },
    {
      name: 'prepare',
      act: 'Phase 1: ask for promises',
      setup:
        's0 picks a proposal number that no other server uses, here 10, and sends it to every ' +
        'acceptor.',
      panels: ['Acceptors'],
      windowMs: [0.4, 1.4],
      say:
        'Each acceptor promises to reject all lower numbers from now on. Its promise also ' +
        'reports any value that it has already accepted. So far there is none, so s0 may propose ' +
        'pizza.',
      highlight: [
        { message: 'prepare' },
        { message: 'promise' },
        { panel: 'Acceptors', ids: ['s0', 's1', 's2'] },
      ],
    },
    {
      name: 'accept',
      formerNumber: 1,
      act: 'Phase 2: propose pizza',
      setup:
        'With promises from a majority, s0 asks every acceptor to accept proposal 10 with the ' +
        'value pizza.',
      ask: multipleChoice('From which moment can the order no longer change?', {
        'When two acceptors have promised':
          'A promise is not a vote for pizza. A proposer with a higher number could still get ' +
          'sushi accepted.',
        'When two acceptors have accepted': CORRECT,
        'When s0 has announced the result':
          'The announcement only spreads the news. The order is fixed even if s0 crashes before ' +
          'it.',
      }),
      windowMs: [0, 2.2],
      say:
        'A value is chosen once a majority has accepted one proposal. Pizza is now chosen, ' +
        "although no server knows that yet: the acceptors' replies are still in flight.",
      highlight: [
        { panel: 'Proposals', note: 'chosen, but not yet learned' },
        { message: 'accept' },
        { message: 'accepted' },
      ],
    },
    {
      name: 'one-phase',
      act: 'Try it without phase 1',
      setup:
        'Why not simply propose? Here proposers skip phase 1. s0 and s1 accept pizza, the ' +
        'request to s2 is lost, and s0 crashes. Then Bob asks s2 for sushi, and s2 uses a higher ' +
        'number.',
      change: {
        bug: 'PX7',
        moves: [dropAcceptTo('s2'), { do: 'crash', node: 's0', atMs: 1.2 }, proposeAtS2(3)],
      },
      ask: multipleChoice('What happens to the proposal of s2?', {
        'A majority accepts sushi': CORRECT,
        's1 rejects it and keeps pizza':
          'An acceptor must accept higher numbers. If each kept its first value, a three-way tie ' +
          'could never be resolved.',
        's2 replaces sushi with pizza':
          's2 has never heard of pizza, because it did not ask the other acceptors.',
      }),
      windowMs: [1.1, 4.2],
      askAtMs: 1.25,
      say:
        's2 could not know that pizza was already chosen. A proposer must first find out what a ' +
        'majority has accepted, and that is the job of phase 1.',
      highlight: [
        { message: 'accept', from: 's2', to: 's1' },
        { panel: 'Proposals', note: 'two values are chosen' },
      ],
      reason: '"c0.0" was chosen, then "c1.0"',
      violation: 'Pizza was chosen, and then sushi was chosen too.',
    },
    {
      name: 'second-proposer',
      formerNumber: 2,
      act: 'Repeat the crash with phase 1',
      setup:
        'Again only s0 and s1 have accepted pizza, and s0 crashes. Bob asks s2 for sushi. This ' +
        'time s2 first collects promises.',
      change: { moves: [dropAcceptTo('s2'), crashS0, proposeAtS2(3)] },
      ask: multipleChoice('Which value does s2 propose in phase 2?', {
        'Sushi, with a higher number':
          'A higher number lets s2 take over, but s2 must keep a value that a promise reports.',
        'None, until s0 has restarted':
          's1 and s2 are a majority, so they can continue without s0.',
        'Pizza, with a higher number': CORRECT,
      }),
      windowMs: [2.1, 5.7],
      askAtMs: 2.25,
      say:
        'Any two majorities share an acceptor, here s1. Its promise reports pizza, and a ' +
        'proposer must adopt the reported value with the highest number. s2 therefore finishes ' +
        'the work of s0.',
      highlight: [
        { message: 'promise', from: 's1', to: 's2', note: 'I have accepted pizza' },
        { message: 'accept', from: 's2', to: 's1' },
        { panel: 'Proposals', note: 'both proposals have the same value' },
      ],
      shows: [{ node: 's2', fields: { learned: 0 }, byMs: 5.7 }],
    },
    {
      name: 'minority',
      formerNumber: 3,
      act: 'Lose both accept requests',
      setup: 'This time only s0 itself has accepted pizza when it crashes. Bob asks s2 for sushi.',
      change: { moves: [dropAcceptTo('s1'), dropAcceptTo('s2'), crashS0, proposeAtS2(3)] },
      ask: multipleChoice('Which value is chosen?', {
        'Pizza, which came first':
          'One acceptor is not a majority, and no running server has heard of pizza.',
        'Sushi, which came second': CORRECT,
        'None, until s0 restarts':
          'The promises of s1 and s2 prove that nothing was chosen, so there is no need to ask s0.',
      }),
      windowMs: [2.1, 5.7],
      askAtMs: 2.25,
      say:
        's1 and s2 report that they have accepted nothing, so pizza was not chosen. They have ' +
        'also promised to reject proposal 10, so that proposal can never succeed. s2 is free to ' +
        'propose sushi.',
      highlight: [
        { panel: 'Acceptors', ids: ['s0'], note: 'accepted, but never chosen' },
        { message: 'promise', from: 's1', to: 's2', note: 'I have accepted nothing' },
        { message: 'accept', from: 's2', to: 's1' },
      ],
      shows: [{ node: 's2', fields: { learned: 0 }, byMs: 5.7 }],
    },
    {
      name: 'disk',
      formerNumber: 4,
      act: 'Let acceptors reply before they write to disk',
      setup:
        's0 and s1 accept pizza, but s1 restarts before it has saved that. s0 crashes, and Bob ' +
        'asks s2 for sushi.',
      change: {
        bug: 'PX1',
        moves: [dropAcceptTo('s2'), crashS0, proposeAtS2(3)],
        edits: {
          faults: [
            {
              id: 'forget',
              kind: 'crash-point',
              node: 's1',
              point: 'acceptor:before-save',
              nth: 2,
              atMs: 0,
              downMs: 1,
            },
          ],
        },
      },
      panels: ['Proposals'],
      ask: multipleChoice('What does s1 report in its promise to s2?', {
        'That it has accepted nothing': CORRECT,
        'That it has accepted pizza':
          'That was only in the memory of s1, which the restart erased.',
        'That it has lost its state':
          'The disk of s1 holds a valid older state, so s1 cannot tell that anything is missing.',
      }),
      windowMs: [1.9, 5.2],
      askAtMs: 2.25,
      say:
        'The two majorities share only s1, and s1 has forgotten pizza. An acceptor must ' +
        'therefore save each promise and acceptance before it replies.',
      highlight: [
        { panel: 'Proposals', note: 'two values are chosen' },
        { node: 's1', note: 'forgot pizza' },
        { message: 'promise', from: 's1', to: 's2', note: 'I have accepted nothing' },
        { message: 'accept', from: 's2', to: 's1' },
      ],
      reason: '"c0.0" was chosen, then "c1.0"',
      violation: 'Pizza was chosen, and then sushi was chosen too.',
    },
    {
      name: 'rivals',
      act: 'Let two proposers compete',
      setup:
        's0 and s1 each propose their own name at the same moment. The two phases take about 20 ' +
        'ms. A proposer that has not succeeded after a random delay tries again with a higher ' +
        'number.',
      change: { scenario: 'paxos/agreement', params: { proposers: 2, instances: 1 } },
      panels: ['Proposals'],
      slider: {
        label: 'First retry after about',
        stops: [2, 5, 10, 20, 80].map((waitMs) => ({
          label: `${waitMs} ms`,
          change: { params: { waitMs } },
        })),
        seeds: ['1', '2', '3', '4', '5', '6'],
        measure: {
          label: 'Attempts until all know the value',
          // Each attempt sends a prepare request to both other servers.
          read: ({ messages }) => messages.filter(({ type }) => type === 'prepare').length / 2,
        },
      },
      say:
        'Each new attempt cancels the unfinished ones, so impatient proposers waste attempts. ' +
        'The result is always safe, but a proposer finishes only if it is left alone for both ' +
        'phases. Here the delay doubles until that happens.',
      highlight: [{ message: 'refused' }],
    },
  ],
  challenge,
};
