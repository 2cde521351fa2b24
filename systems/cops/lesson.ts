import {
  type Challenge,
  CORRECT,
  type Lesson,
  multipleChoice,
  type RunSpec,
  type ClusterState,
  scriptedSessions,
} from '../../framework/authoring/index.ts';
import { get, put } from './scenarios.ts';

const run: RunSpec = { scenario: 'cops/album', seed: '1' };

/** Returns the time in ms at which a server first made a key visible, or Infinity. */
function visibleAtMs(state: ClusterState, server: string, key: string): number {
  const { updates } = state.node(server);
  const update = updates.find(
    ({ changed }) => (changed['stored'] as { key: string } | undefined)?.key === key,
  );
  return update?.atMs ?? Infinity;
}

const challenge: Challenge = {
  title: 'Show an album entry without its photo',
  text:
    'These servers commit replicated writes without dep_check. Clients in the US write a photo ' +
    'at 10 ms, and an album entry that refers to the photo at 30 ms. Cleo reads both in Europe ' +
    'at 200 ms. Make her see the album entry but not the photo.',
  run: { ...run, edits: { withoutFaults: true } },
  bug: 'CO1',
  goal: { check: 'the history satisfies the promised consistency level' },
  maxMoves: 2,
  hints: [
    'The photo and the album are stored on different servers, so they are replicated from the US ' +
      'to Europe over different links.',
    'Cut the link between us0 and eu0 before the photo arrives.',
  ],
  milestones: [
    {
      text: 'The album entry is visible in Europe by 200 ms',
      isReached: (state) => visibleAtMs(state, 'eu1', 'album') < 200,
    },
    {
      text: 'The photo is still missing there at that time',
      isReached: (state) => visibleAtMs(state, 'eu0', 'photo') > 200,
    },
  ],
  diff: {
    file: 'systems/cops/server.ts',
    correct: 'if (missing === 0) return done();',
    buggy: 'return done();',
  },
  solution: [{ do: 'partition', sides: [['us0'], ['eu0']], atMs: 0 }],
  debrief:
    'eu1 made the album entry visible although eu0 did not have the photo. With dep_check, eu1 ' +
    'waits for eu0, and Cleo reads the old album in the meantime.',
};

export const photoAndAlbum: Lesson = {
  name: 'photo-and-album',
  title: 'Fast in every datacenter, but never out of order',
  source: 'COPS §4.4, §4.6',
  text:
    'A photo site has a datacenter in the US and one in Europe. Every request should finish ' +
    'locally, without waiting for the ocean, so writes are copied in the background. But the ' +
    'copies travel separately, and an album must never refer to a photo that has not arrived.',
  run,
  names: { c0: 'Ann', c1: 'Bob', c2: 'Cleo', null: 'empty', acl: 'access' },
  steps: [
    {
      name: 'nodes',
      act: 'Meet the datacenters',
      cast: [
        { nodes: ['us0', 'eu0'], text: 'Store the photo, one in each datacenter.' },
        { nodes: ['us1', 'eu1'], text: 'Store the album.' },
        { nodes: ['c0', 'c1'], text: 'Clients in the US. Ann uploads a photo.' },
        { nodes: ['c2'], text: 'A client in Europe.' },
      ],
      change: { edits: { withoutFaults: true } },
      windowMs: [0, 25],
      say:
        'us0 stores the photo and replies within 1 ms. The copy for Europe is still on its way, ' +
        'and Ann does not wait for it.',
      highlight: [
        { message: 'put_after' },
        { message: 'put_after.reply' },
        { message: 'replicate' },
        { panel: 'Visible values', ids: ['photo'] },
      ],
    },
    {
      name: 'on-arrival',
      act: 'Show each write as soon as it arrives',
      setup:
        "Bob sees Ann's photo, and adds it to an album. The photo is delayed on its way to " +
        'Europe, but the album entry is not. Cleo opens the album, and then the photo.',
      change: { bug: 'CO1' },
      windowMs: [0, 230],
      say:
        'The effect has overtaken its cause. One ordered log for all writes would prevent that, ' +
        'but every write of a datacenter would have to pass through it.',
      highlight: [
        { message: 'replicate', from: 'us0', note: 'photo, delayed' },
        { message: 'replicate', from: 'us1', note: 'album entry' },
        { panel: 'Operations', ids: ['c2 #1', 'c2 #2'], note: 'an album entry without its photo' },
      ],
      reason: 'c2',
      violation:
        'Cleo saw an album entry, but not the photo that Bob had seen before he wrote that entry.',
    },
    {
      name: 'dependencies',
      formerNumber: 1,
      act: 'Attach dependencies to each write',
      setup:
        "In COPS, Bob's client remembers that he has read the photo, and lists it as a " +
        'dependency of the album entry. The entry again reaches Europe first.',
      panels: ['Visible values'],
      ask: multipleChoice('What does Cleo get when she reads the album?', {
        'The new entry': 'eu1 has the entry, but hides it until the photo is visible in Europe.',
        'The old, empty album': CORRECT,
        'No reply until the photo arrives':
          'A read never waits for another datacenter. It returns what is visible now.',
      }),
      windowMs: [0, 230],
      say:
        'eu1 asks eu0 whether it has the photo, and holds the entry back until eu0 says yes. ' +
        'Cleo sees an older state, but one that makes sense. This is causal consistency.',
      highlight: [
        { message: 'replicate', from: 'us0', note: 'photo, delayed' },
        { message: 'replicate', from: 'us1', note: 'album entry' },
        { message: 'dep_check' },
        { message: 'get_by_version.reply', from: 'eu1', note: 'album: empty' },
        {
          panel: 'Visible values',
          ids: ['album'],
          note: 'the entry has arrived, but is not visible yet',
        },
      ],
    },
    {
      name: 'photo-arrives',
      formerNumber: 2,
      act: 'Deliver the photo',
      panels: ['Visible values'],
      windowMs: [440, 470],
      say:
        'eu0 stores the photo and replies to eu1, which then makes the album entry visible. The ' +
        'check stays inside the European datacenter.',
      highlight: [
        { message: 'dep_check.reply', note: 'I have the photo' },
        { node: 'eu1', note: 'shows the entry' },
        { panel: 'Visible values', ids: ['photo', 'album'] },
      ],
    },
    {
      name: 'unrelated',
      act: 'Write an unrelated key',
      setup:
        'An album entry again waits at eu1 for its photo. Bob, who has seen neither, saves a ' +
        'song. The song follows the entry from us1 to eu1.',
      change: {
        edits: {
          clients: scriptedSessions(
            [0, put('photo', 'cat.jpg', 10), put('album', 'see cat')],
            [0, put('song', 'blues', 30)],
            [1, get('song', 200), get('album')],
          ),
        },
      },
      panels: ['Visible values'],
      ask: multipleChoice('When does the song become visible in Europe?', {
        'As soon as it arrives': CORRECT,
        'After the album entry': 'The order of arrival does not matter. Only dependencies do.',
        'After the photo':
          'The song was written later, but Bob had not seen the photo, so it cannot depend on it.',
      }),
      windowMs: [0, 230],
      say:
        'The song depends on nothing. COPS orders only writes that may be related, so servers ' +
        'replicate in parallel, and a late photo delays nothing else.',
      highlight: [
        { message: 'replicate', from: 'us1', note: 'song' },
        { panel: 'Visible values', ids: ['song', 'album'], note: 'only the album waits' },
      ],
    },
    {
      name: 'outage',
      act: 'Cut the link that carries the photo',
      change: { edits: { withoutFaults: true }, params: { chaosMs: 2000 } },
      slider: {
        label: 'Link is down for',
        stops: [100, 400, 800, 1600].map((atMs) => ({
          label: `${atMs} ms`,
          change: {
            moves: [
              { do: 'partition', sides: [['us0'], ['eu0']], atMs: 0 },
              { do: 'heal', atMs },
            ],
          },
          windowMs: [0, atMs + 400],
        })),
        initial: 1,
        measure: {
          label: 'Time until Europe shows the album entry',
          unit: 'ms',
          read: (state) => visibleAtMs(state, 'eu1', 'album') - visibleAtMs(state, 'us1', 'album'),
        },
      },
      panels: ['Operations'],
      say:
        'A longer outage leaves Europe further behind, but every operation still takes 1 ms. ' +
        'COPS gives up freshness, and keeps both speed and causal order.',
      highlight: [
        { message: 'replicate', from: 'us0', note: 'photo, sent again' },
        { message: 'dep_check.reply', note: 'I have the photo' },
      ],
    },
    {
      name: 'two-gets',
      formerNumber: 3,
      act: 'Read two keys separately',
      setup:
        "Ann changes her album's access from public to friends, and then adds private photos. " +
        'Bob reads the access and the album with two requests, of which the second is slow.',
      change: { scenario: 'cops/access-list', bug: 'CO5' },
      panels: ['Operations'],
      ask: multipleChoice('Can Bob get "public" together with the private photos?', {
        'No, the photos depend on "friends"':
          'Dependencies order the writes. They do not stop writes from happening between two ' +
          'reads.',
        'Only in the other datacenter':
          'All of this happens in the US. The cause is the time between the two reads.',
        'Yes, even in the same datacenter': CORRECT,
      }),
      windowMs: [90, 2120],
      say:
        "Each result was current when it was read, but Ann's two writes came in between. Bob's " +
        'program would now show private photos to the public.',
      highlight: [
        { message: 'get_by_version.reply', from: 'us0', to: 'c1', note: 'access: public' },
        { message: 'get_by_version.reply', from: 'us1', to: 'c1', note: 'album: private' },
        { panel: 'Operations', ids: ['c1 #1', 'c0 #2', 'c0 #4'] },
      ],
      reason: 'c1',
      violation: 'Bob got the access "public" and the private album, a pair that never existed.',
    },
    {
      name: 'get-transaction',
      formerNumber: 4,
      act: 'Use a get transaction',
      setup:
        'A get transaction reads several keys as one consistent snapshot. ' +
        'The private album arrives with its dependency, the access "friends". That is newer than ' +
        'what Bob has, so he reads the access again. By now, Ann has cleaned the album and ' +
        'opened it to everyone.',
      change: { scenario: 'cops/access-list' },
      panels: ['Operations'],
      ask: multipleChoice('Which version of the access does Bob ask for?', {
        'The one in the dependency, "friends"': CORRECT,
        'The newest one, "everyone"':
          'That version belongs with the cleaned album. Together with the private one, it would ' +
          'expose the photos.',
      }),
      windowMs: [2090, 2120],
      say:
        'Servers keep old versions for a short time, so Bob can fetch exactly the one that he ' +
        'needs. A get transaction takes at most two local rounds, and no locks.',
      highlight: [
        { message: 'get_by_version', from: 'c1', to: 'us0', note: 'get access "friends"' },
        { message: 'get_by_version.reply', from: 'us0', to: 'c1' },
        { panel: 'Operations', ids: ['c1 #1'], note: 'a consistent pair' },
      ],
    },
  ],
  challenge,
};
