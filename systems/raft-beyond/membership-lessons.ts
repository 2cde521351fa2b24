import type { Lesson } from '../../framework/authoring/index.ts';
import { lateWriter } from './scenarios.ts';
import { names } from './view.ts';

const LACKS_ENTRY = 'without the committed entry';

export const jointConsensus: Lesson = {
  name: 'joint-consensus',
  title: 'Adding two servers at once',
  source: 'Raft §6, Figures 10 and 11',
  text:
    'A shopping list is stored on three Raft servers, and should now get two more, without any ' +
    'downtime. Raft is safe because any two majorities share a server. But a majority of which ' +
    'servers, while the set of servers is changing?',
  run: { scenario: 'raft-beyond/figure-10', seed: '1' },
  names,
  steps: [
    {
      name: 'write',
      act: 'Add milk to the list',
      change: {
        edits: { withoutFaults: true, clients: [lateWriter('c0', 100)] },
      },
      cast: [
        { nodes: ['s0', 's1', 's2'], text: 'The voters. Only they count in a majority.' },
        { nodes: ['s3', 's4'], text: 'New servers, which are not members yet.' },
        { nodes: ['c0'], text: 'A client.' },
      ],
      windowMs: [95, 290],
      say:
        'The leader S1 commits the write once two of the three voters store it. The list of ' +
        'voters is called the configuration, and each server has its own copy of it.',
      highlight: [{ message: 'append' }, { message: 'AppendEntries' }, { message: 'append.reply' }],
    },
    {
      name: 'switch',
      act: 'Switch directly from three voters to five',
      change: { bug: 'RB13', edits: { withoutFaults: true } },
      setup:
        'An administrator asks for five voters. The obvious design appends the new ' +
        'configuration to the log. Each server uses it as soon as it stores that entry.',
      windowMs: [299, 420],
      say:
        'With a healthy network, this works. But the servers did not all switch at the same ' +
        'instant, because each had to receive the entry first.',
      highlight: [{ message: 'reconfigure' }, { panel: 'Logs', indexes: [2], note: 'five voters' }],
    },
    {
      name: 'partition',
      act: 'Switch during a partition',
      change: { bug: 'RB13' },
      setup: 'This time, the new configuration reaches S4 and S5, but not S2 and S3.',
      ask: {
        question: 'Which side believes that it has a majority?',
        options: ['Only S1, S4 and S5', 'Only S2 and S3', 'Both sides'],
        answer: 'Both sides',
        whyNot: {
          'Only S1, S4 and S5': 'S2 and S3 have never heard of the new voters, and count to three.',
          'Only S2 and S3': 'S1, S4 and S5 already use the new configuration.',
        },
      },
      windowMs: [299, 700],
      say:
        'S1, S4 and S5 are three of the five new voters, so they commit the change. S2 and S3 ' +
        'are two of the three old voters, so they elect a leader of their own.',
      highlight: [
        { node: 's2', note: 'wins term 2' },
        { panel: 'Configurations', ids: ['s0', 's2'], note: 'two separate majorities' },
      ],
      reason: LACKS_ENTRY,
      violation: 'S3 has enough votes, but lacks the entry that the other side has committed.',
    },
    {
      name: 'joint',
      act: 'Go through a joint configuration',
      setup:
        'In joint consensus, S1 first appends a configuration with both lists of voters. Under ' +
        'it, every decision needs a majority of each list. The partition is the same.',
      ask: {
        question: 'Which side can commit entries now?',
        options: ['Only S2 and S3', 'Only S1, S4 and S5', 'Neither side'],
        answer: 'Only S2 and S3',
        whyNot: {
          'Only S1, S4 and S5': 'They are three of the new voters, but only one of the old ones.',
          'Neither side': 'S2 and S3 still use the old configuration, and are a majority of it.',
        },
      },
      windowMs: [299, 1200],
      say:
        "S1 commits nothing, and steps down. S2 and S3 elect a leader and commit Ann's write. " +
        'That is safe, because the other side cannot decide anything without one of them.',
      highlight: [
        { panel: 'Logs', ids: ['s0', 's3', 's4'], indexes: [2], note: 'not committed' },
        { panel: 'Configurations', ids: ['s0'] },
        { message: 'append.reply', from: 's2', note: 'write committed' },
      ],
    },
    {
      name: 'finish',
      act: 'Let the change finish',
      change: { edits: { withoutFaults: true } },
      setup: 'Repeat the change without the partition.',
      windowMs: [299, 460],
      say:
        'Once the joint entry is committed, the old voters can no longer decide alone. Only then ' +
        'does S1 append the new configuration. At no time could both lists act separately.',
      highlight: [
        { message: 'reconfigure' },
        { message: 'reconfigure.reply' },
        { panel: 'Logs', indexes: [2, 3], note: 'first both lists, then the new one' },
      ],
    },
  ],
};

export const lostWrite: Lesson = {
  name: 'membership-loses-a-write',
  title: 'Changing one server at a time',
  source: 'Ongaro 2014, §4.1',
  text:
    'A shopping list is stored on four Raft servers, and one of them must be replaced. If the ' +
    'set of voting servers changes by only one, every old majority shares a server with every ' +
    'new one. So single changes look safe without any further protocol. That was believed until ' +
    '2015.',
  run: { scenario: 'raft-beyond/disjoint-majorities', seed: '1' },
  names,
  steps: [
    {
      name: 'healthy',
      act: 'Add S5 on a healthy network',
      change: { edits: { withoutFaults: true } },
      cast: [
        { nodes: ['s0', 's1', 's2', 's3'], text: 'The voters. S1 is the leader.' },
        { nodes: ['s4'], text: 'A new server.' },
        { nodes: ['a0', 'a1'], text: 'Administrators. One adds S5, and the other removes S1.' },
        { nodes: ['c0'], text: 'A client.' },
      ],
      windowMs: [299, 420],
      say:
        'The list of voters, the configuration, changes through a log entry. Three of the four ' +
        'old voters and three of the five new ones always have a server in common.',
      highlight: [
        { message: 'admin', from: 'a0' },
        { panel: 'Logs', indexes: [2], note: 'adds S5' },
      ],
    },
    {
      name: 'add',
      formerNumber: 1,
      act: 'Add S5 during a partition',
      setup: 'Now the entry that adds S5 reaches only S5, so it cannot be committed.',
      windowMs: [299, 380],
      say:
        'A server uses the latest configuration in its log, even if it is not committed. S1 and ' +
        'S5 now count five voters, and the other servers still count four.',
      highlight: [
        { panel: 'Logs', ids: ['s0', 's4'], indexes: [2], note: 'not committed' },
        { message: 'AppendEntries', from: 's0', to: 's4', note: 'add S5' },
        { panel: 'Configurations', ids: ['s0', 's4'] },
      ],
    },
    {
      name: 'remove',
      formerNumber: 2,
      act: 'Let the next leader remove S1',
      // The crash, which follows this step's window, leaves the violation to the next step.
      change: { bug: 'RB1', moves: [{ do: 'crash', node: 's0', atMs: 1595 }] },
      setup:
        'S2 is elected, and knows nothing of S5. It removes S1 from its four voters. Then Ann ' +
        'adds milk to the list. The network drops all entries for S4.',
      ask: {
        question: "How many servers must store Ann's write before S2 confirms it?",
        options: ['Four', 'Two', 'Three'],
        answer: 'Two',
        whyNot: {
          Four: 'Raft never waits for all voters, only for a majority.',
          Three: 'That was the majority of four voters. The removal applies at once.',
        },
      },
      windowMs: [380, 1590],
      say:
        'The voters are now S2, S3 and S4, so S2 and S3 alone commit the removal and the write. ' +
        'Each leader changed one server, but their configurations differ by two.',
      highlight: [
        { panel: 'Logs', ids: ['s1', 's2'], indexes: [3, 4], note: 'committed by two of three' },
        { panel: 'Configurations', ids: ['s0', 's1'] },
        { message: 'AppendEntries', from: 's1', to: 's3', note: 'entries dropped' },
        { message: 'append.reply', from: 's1', note: 'write committed' },
      ],
    },
    {
      name: 'reconnect',
      formerNumber: 3,
      act: 'Reconnect S1 with S4',
      change: { bug: 'RB1' },
      setup: 'S1, S4 and S5 can now communicate. None of them has the confirmed write.',
      ask: {
        question: 'Can S1 be elected?',
        options: ['No, it has been removed', 'No, it lacks the write', 'Yes, with S4 and S5'],
        answer: 'Yes, with S4 and S5',
        whyNot: {
          'No, it has been removed': 'None of these three servers has seen that entry.',
          'No, it lacks the write':
            'Only S2 and S3 would object, and S1 does not need their votes.',
        },
      },
      windowMs: [1590, 3600],
      say:
        'S1 counts five voters, so three votes elect it. S2 counted three voters, so two copies ' +
        'committed the write. These two majorities have no server in common.',
      highlight: [
        { node: 's0', note: 'wins term 3' },
        { message: 'RequestVote.reply', to: 's0', note: 'yes' },
        { panel: 'Logs', ids: ['s1', 's2'], indexes: [4], note: 'S1 lacks this committed write' },
        { panel: 'Configurations', ids: ['s0', 's1'] },
      ],
      reason: LACKS_ENTRY,
      violation: "The new leader S1 lacks Ann's confirmed write.",
    },
    {
      name: 'no-op-first',
      formerNumber: 4,
      act: 'Commit an entry of the new term first',
      setup:
        'The fix: a new leader may change the voters only after it has committed an entry of its ' +
        'own term, such as an empty "no-op". The faults are the same as before.',
      windowMs: [380, 1590],
      say:
        'The no-op needs three of the four voters, so S2 does not remove S1, and ' +
        "Ann's attempts stay uncommitted. " +
        'Once three voters do store it, S1 is behind them and can no longer win an election.',
      highlight: [
        { node: 's1', note: 'needs a third copy' },
        { message: 'AppendEntries', from: 's1', to: 's3', note: 'entries dropped' },
        { panel: 'Logs', ids: ['s1', 's2'], indexes: [2], note: 'on 2 of 4 voters, not committed' },
      ],
    },
  ],
};
