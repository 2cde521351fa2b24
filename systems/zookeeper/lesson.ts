import {
  CORRECT,
  type Lesson,
  longestWaitMs,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { crashS1, cutOffS0, expiryRun, hostNames, lockNames, lockRun, run } from './lesson-runs.ts';

export const neverBack: Lesson = {
  name: 'never-back',
  title: 'Shared settings and locks, with fast reads',
  source: 'ZooKeeper §2.3, §2.4, §4.4',
  text:
    'The machines of a large service must agree on small facts, such as which web servers exist ' +
    'and who holds a lock. ZooKeeper stores such facts in a tree of small files, called znodes. ' +
    'The tree must survive a crash, and reads, which far outnumber writes, must be fast.',
  run,
  names: { c0: 'Ann', c1: 'Bob', k0: 'hosts', ...hostNames },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the servers',
      cast: [
        {
          nodes: ['s0', 's1', 's2'],
          text:
            'Servers. Each has a copy of the tree, and an elected leader orders the writes. The ' +
            'paper uses the Zab protocol for that, and this implementation uses Raft.',
        },
        {
          nodes: ['c0'],
          text: 'A client. She is connected to s1, and adds web2 to the znode /hosts.',
        },
      ],
      panels: ['Positions in the log', 'Znodes'],
      windowMs: [1038.8, 1043],
      say:
        's1 forwards the write to the leader, which gives it the next number in the log, its ' +
        'zxid. Once a majority has stored the write, every server applies it.',
      highlight: [
        { message: 'segment', from: 'c0', to: 's1', note: 'add web2' },
        { message: 'segment', from: 's1', to: 's2', note: 'forward' },
        { message: 'AppendEntries', note: 'replicate' },
        { message: 'segment', from: 's1', to: 'c0', note: 'done, zxid 5' },
        { panel: 'Znodes', ids: ['/k0'] },
      ],
    },
    {
      name: 'read',
      act: 'Read the list of hosts',
      setup: 'Ann reads /hosts. Her server, s1, is not the leader.',
      ask: multipleChoice('Which servers work on this read?', {
        's1 and the leader':
          'Then the leader would limit the number of reads, however many servers there are.',
        'Only s1': CORRECT,
        'A majority':
          'Only writes need a majority. A read that asked one would be as expensive as a write.',
      }),
      panels: ['Positions in the log', 'Znodes'],
      windowMs: [1537, 1540],
      say:
        's1 replies from its own copy, so every added server adds capacity for reads. The price ' +
        'is that a copy may be out of date.',
      highlight: [
        { message: 'segment', from: 'c0', to: 's1', note: 'read /hosts' },
        { message: 'segment', from: 's1', to: 'c0' },
      ],
    },
    {
      name: 'cut-off',
      formerNumber: 1,
      act: 'Cut one server off',
      setup: 's0 can no longer reach the other two servers, and Ann keeps adding hosts.',
      change: { moves: [cutOffS0] },
      panels: ['Positions in the log', 'Copies'],
      windowMs: [990, 1990],
      say:
        's1 and s2 are a majority, so the writes succeed, while the copy on s0 falls behind. ' +
        "Every reply includes the server's zxid, and Ann remembers the last one.",
      highlight: [
        { panel: 'Positions in the log', ids: ['s0', 'c0'] },
        { message: 'segment', from: 's1', to: 'c0', note: 'done, zxid 10' },
      ],
    },
    {
      name: 'any-client',
      formerNumber: 3,
      act: "Crash Ann's server",
      setup:
        's1 crashes, so Ann connects to another server, and happens to pick s0. Try the obvious ' +
        'design, in which a server accepts every client.',
      change: { moves: [cutOffS0, crashS1], bug: 'ZK1' },
      panels: ['Positions in the log', 'Copies'],
      ask: multipleChoice('Which list of hosts would Ann now read?', {
        'One without her latest additions': CORRECT,
        'The one that she last read':
          'Her reads are served from the copy on s0, which never received those writes.',
        'The current one, from the leader':
          's0 does not ask the leader about reads, and could not reach it anyway.',
      }),
      windowMs: [1990, 2830],
      askAtMs: 2001,
      say:
        'A slightly old list is often acceptable, but here Ann would see her own completed ' +
        'writes vanish.',
      highlight: [
        { node: 's0', note: 'behind' },
        { message: 'segment', from: 'c0', to: 's0', note: 'connect' },
        { message: 'segment', from: 's0', to: 'c0', note: 'accepted, zxid 4' },
        {
          panel: 'Positions in the log',
          ids: ['s0', 'c0'],
          note: 'Ann goes back from zxid 10 to 4',
        },
      ],
      reason: 'and then zxid',
      violation: 'Ann had seen the tree at zxid 10, and was then served by a copy at zxid 4.',
    },
    {
      name: 'compare',
      formerNumber: 2,
      act: 'Let the server compare zxids',
      setup:
        "The same crash happens in ZooKeeper. Ann's request to connect says that she has seen " +
        'zxid 10, and s0 is at zxid 4.',
      change: { moves: [cutOffS0, crashS1] },
      panels: ['Positions in the log'],
      ask: multipleChoice('What does s0 do?', {
        'It gets the missing writes from Ann':
          'A client remembers only the number, and not the writes.',
        'It serves her reads, but no writes':
          'The reads are the problem, because they would show her an older tree.',
        'It turns Ann away for now': CORRECT,
      }),
      windowMs: [1990, 2830],
      askAtMs: 2001,
      say:
        'Ann must try another server. A client may see old data, but never older data than it ' +
        'has already seen. One number per client is enough to guarantee that.',
      highlight: [
        { message: 'segment', from: 'c0', to: 's0', note: 'I have seen zxid 10' },
        { message: 'close', from: 's0', to: 'c0', note: 'rejected' },
        {
          panel: 'Positions in the log',
          ids: ['s0', 'c0'],
          note: 'Ann has seen zxid 10, but s0 has only 4',
        },
      ],
    },
    {
      name: 'lock',
      act: 'Build a lock from znodes',
      setup:
        'Bob and Ann both want a lock on a shared resource. Each creates a znode under /lock, ' +
        'and ZooKeeper numbers these in order. The lowest number holds the lock.',
      change: lockRun,
      names: lockNames,
      panels: ['Znodes'],
      windowMs: [1690, 2130],
      say:
        "Bob came first. Ann does not poll: she sets a watch on Bob's znode, which asks her " +
        'server to notify her when that znode changes.',
      highlight: [
        { node: 'loser', note: 'holds the lock' },
        { message: 'segment', from: 'c0', note: "watch Bob's znode" },
        { panel: 'Znodes', ids: ['/lock/loser@2.2-0000000000'] },
      ],
    },
    {
      name: 'holder-crashes',
      act: 'Crash the holder of the lock',
      setup:
        'Bob crashes without deleting his znode. He created it as ephemeral, which ties it to ' +
        'his session. A session lasts as long as its client keeps contacting a server that can ' +
        'reach the leader.',
      change: lockRun,
      names: lockNames,
      panels: ['Znodes'],
      ask: multipleChoice('When does Ann get the lock?', {
        'When his session has timed out': CORRECT,
        'As soon as his connection breaks':
          'A session outlives a connection, so that a client can move to another server and keep ' +
          'its locks.',
        'When Bob has restarted':
          'That would be true of a regular znode. An ephemeral one does not depend on Bob coming ' +
          'back.',
      }),
      windowMs: [2190, 3401.7],
      askAtMs: 2201,
      say:
        "The leader ends Bob's session, which deletes his znode and triggers Ann's watch. The " +
        'servers know nothing about locks: clients build them from znodes, sessions and watches.',
      highlight: [
        { message: 'segment', to: 'c0', note: "Bob's znode is gone" },
        {
          panel: 'Znodes',
          ids: ['/lock/c0@8.2-0000000001'],
          note: 'Ann now has the lowest number',
        },
      ],
    },
    {
      name: 'session-timeout',
      act: 'Change the session timeout',
      change: lockRun,
      names: lockNames,
      panels: ['Znodes'],
      slider: {
        label: 'Session timeout',
        stops: (
          [
            [600, 2905],
            [1200, 3405],
            [2400, 4405],
          ] as const
        ).map(([sessionMs, untilMs]) => ({
          label: `${sessionMs} ms`,
          change: { params: { sessionMs } },
          windowMs: [2190, untilMs],
        })),
        initial: 1,
        measure: {
          label: "Ann's wait for the lock",
          unit: 'ms',
          read: (state) => longestWaitMs(state, 'append'),
        },
      },
      say:
        "A short timeout frees a crashed client's lock sooner. It can also take the lock from a " +
        'client that has only paused, and that still believes that it holds the lock.',
    },
    {
      name: 'expired-session',
      act: 'Let a paused holder return',
      setup:
        'In a new run, the lock is one ephemeral znode, /lock. Bob created it, and then paused ' +
        'until his session expired. Ann has created /lock again. Bob resumes, and deletes /lock ' +
        'to release the lock.',
      change: expiryRun,
      panels: ['Znodes'],
      ask: multipleChoice("What happens to Bob's delete?", {
        "It removes Ann's znode":
          'That would happen if the client library opened a new session for him. A third client ' +
          'could then take the lock while Ann holds it.',
        'It fails, because his session has expired': CORRECT,
        'It waits until Ann has released the lock':
          'The servers know nothing about locks, so they never make a request wait for one.',
      }),
      windowMs: [3490, 3700],
      say:
        'Every request of an expired session fails, so Bob learns that he has lost the lock, and ' +
        'Ann keeps it. This protects only znodes: any other store needs a fencing token.',
      highlight: [
        { message: 'segment', to: 'c1', note: 'session expired' },
        { panel: 'Znodes', ids: ['/lock'], note: 'still belongs to Ann' },
      ],
    },
  ],
  challenge,
};
