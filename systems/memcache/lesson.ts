import { CORRECT, type Lesson, multipleChoice } from '../../framework/authoring/index.ts';
import { challenge } from './challenge.ts';
import { herd, laggingReplica, ordinary, run, slowFill } from './lesson-runs.ts';

export const staleForever: Lesson = {
  name: 'stale-forever',
  title: 'Keeping a cache close to its database',
  source: 'Memcache §2, §3.2.1, §5',
  text:
    "A social network shows a user's name on millions of pages, far more often than its database " +
    'could look it up. Web servers therefore keep a copy in a cache. When the name changes from ' +
    'Ann to Bob, a stale copy is acceptable for a moment, but it must not stay forever.',
  run,
  names: { c0: 'web1', c1: 'web2', c2: 'web3', c3: 'web4', null: 'empty' },
  steps: [
    {
      name: 'nodes',
      act: 'Read through the cache',
      cast: [
        { nodes: ['us-db'], text: 'The database, which has the true name.' },
        {
          nodes: ['us-a0', 'us-gutter'],
          text: 'A cache, and a spare that replaces it if it fails.',
        },
        {
          nodes: ['us-daemon'],
          text: "Follows the database's log, and deletes changed keys from the caches.",
        },
        { nodes: ['c0', 'c1'], text: 'Web servers.' },
      ],
      change: ordinary,
      panels: ['Copies'],
      windowMs: [45, 60],
      say:
        'The cache never talks to the database. After a miss, web2 reads the name from the ' +
        'database itself, and puts it into the cache for later readers.',
      highlight: [
        { message: 'get', from: 'c1' },
        { message: 'get.reply', to: 'c1', note: 'miss' },
        { message: 'select.reply', to: 'c1' },
        { message: 'set', from: 'c1' },
        { panel: 'Copies', ids: ['us-a0'] },
      ],
    },
    {
      name: 'write',
      act: 'Change the name',
      setup: 'web1 writes "Bob" to the database. The cache still has "Ann".',
      change: ordinary,
      panels: ['Copies'],
      windowMs: [95, 110],
      say:
        'web1 deletes the cached copy instead of updating it, because deletes can be repeated or ' +
        'reordered without harm. The daemon deletes it too, in case web1 crashes. The next ' +
        'reader will fetch "Bob".',
      highlight: [
        { message: 'commit' },
        { message: 'delete' },
        { panel: 'Copies', ids: ['us-a0'] },
      ],
    },
    {
      name: 'race',
      formerNumber: 1,
      act: 'Race a slow reader against the write',
      setup:
        'web2 misses and reads "Ann" from the database, but the reply is slow. Meanwhile, web1 ' +
        'writes "Bob" and deletes the key. This cache stores whatever it is sent.',
      change: { bug: 'MC1' },
      panels: ['Copies'],
      ask: multipleChoice('What is in the cache in the end?', {
        Nothing: 'The deletes came first, and found nothing to delete.',
        '"Bob"': 'A writer only deletes. It never puts the new value into the cache.',
        '"Ann"': CORRECT,
      }),
      windowMs: [45, 260],
      say:
        'web2 stores "Ann" after the deletes. No further delete is coming, so every reader gets ' +
        'the old name until the next write.',
      highlight: [
        { message: 'select.reply', to: 'c1', note: 'Ann, delayed' },
        { message: 'commit' },
        { message: 'delete', from: 'c0' },
        { message: 'set', from: 'c1' },
        { panel: 'Copies', ids: ['us-a0'], note: 'stale until the next write' },
      ],
      reason: 'Ann',
      violation: 'web1 changed the name to "Bob", and later read "Ann" from the cache.',
    },
    {
      name: 'lease',
      formerNumber: 2,
      act: 'Hand out a lease with each miss',
      setup:
        'The cache now replies to a miss with a lease: a token that the reader must show when it ' +
        'stores the value. The same race happens.',
      panels: ['Copies'],
      ask: multipleChoice('What must make the token invalid?', {
        'A delete of the key': CORRECT,
        'A timeout of one second': 'The whole race can happen within any timeout.',
        'A hit by another reader':
          'A read does not change the value, so it cannot make a copy stale.',
      }),
      windowMs: [45, 260],
      say:
        'A delete means that the value may have changed since the miss. The cache therefore ' +
        "rejects web2's late value, and the next reader fetches the new name.",
      highlight: [
        { message: 'get.reply', to: 'c1', note: 'miss, with a token' },
        { message: 'delete', from: 'c0' },
        { message: 'set.reply', to: 'c1', note: 'set rejected' },
        { panel: 'Copies', ids: ['us-a0'], note: 'no stale value is cached' },
      ],
    },
    {
      name: 'herd',
      act: 'Let many readers miss at once',
      setup:
        'Six web servers miss the same key, 10 ms apart, and a database read takes 80 ms. The ' +
        'cache hands out at most one token per interval, and tells the other readers to wait.',
      change: herd,
      names: { c4: 'web5', c5: 'web6', c6: 'web7' },
      panels: ['Copies'],
      slider: {
        label: 'One token every',
        stops: [10, 50, 100, 200].map((tokenIntervalMs) => ({
          label: `${tokenIntervalMs} ms`,
          change: { params: { tokenIntervalMs } },
        })),
        initial: 2,
        measure: {
          label: 'Reads that reach the database',
          read: ({ messages }) =>
            messages.filter(({ type, from }) => type === 'select' && from.startsWith('c')).length,
        },
      },
      windowMs: [295, 360],
      say:
        'If the interval is longer than a database read, one reader fills the cache for all. If ' +
        'it is shorter, tokens are replaced before they are used. At 10 ms, all six readers go ' +
        'to the database: a thundering herd.',
      highlight: [{ message: 'select' }],
    },
    {
      name: 'stale-value',
      act: 'Accept a stale value instead of waiting',
      setup:
        'The name has just changed, and web2 holds the lease while it waits for the database. ' +
        'web3 says that a slightly old name is good enough, and web4 does not.',
      change: slowFill,
      panels: ['Operations'],
      windowMs: [295, 400],
      say:
        'The cache keeps a deleted value for a short time. web3 gets "Ann" at once, marked as ' +
        'stale. web4 retries until web2 has stored "Bob". Neither of them asks the database.',
      highlight: [
        { message: 'get.reply', to: 'c1', note: 'miss, with a token' },
        { message: 'get.reply', to: 'c2', note: 'stale: Ann' },
        { message: 'get.reply', to: 'c3', note: 'wait' },
        { panel: 'Operations', ids: ['c2 #1', 'c3 #1'] },
      ],
    },
    {
      name: 'two-regions',
      formerNumber: 3,
      act: 'Add a region in Europe',
      setup:
        'Europe has its own cache, and a replica of the database that lags behind. web1 writes ' +
        '"Ann" in the US, and the US daemon at once deletes the key in Europe. Then web2 misses ' +
        'in Europe.',
      change: { ...laggingReplica, bug: 'MC3' },
      panels: ['Copies'],
      ask: multipleChoice("Does the lease keep the old value out of Europe's cache?", {
        'Yes, the delete cancels the token':
          'web2 got its token after the delete, so the token is valid.',
        'No, the token is newer than the delete': CORRECT,
        'Yes, the replica refuses old reads':
          'The replica does not know that a write is on its way.',
      }),
      windowMs: [95, 800],
      say:
        'The delete overtook the write. web2 cached the old, empty value from the replica, and ' +
        'no further delete follows when "Ann" arrives.',
      highlight: [
        { message: 'delete', from: 'us-daemon', to: 'eu-a0' },
        { message: 'select.reply', from: 'eu-db', note: 'old value: empty' },
        { message: 'set', from: 'c1' },
        {
          panel: 'Copies',
          ids: ['eu-db', 'eu-a0'],
          note: 'the replica has "Ann", but the empty value stays cached',
        },
      ],
      reason: 'name',
      violation: "Ten seconds after the last write, Europe's cache still has the old value.",
    },
    {
      name: 'local-deletes',
      formerNumber: 4,
      act: 'Let each region delete from its own caches',
      setup:
        "Europe's daemon now follows the log of Europe's replica. web2 again caches the old value.",
      change: laggingReplica,
      panels: ['Copies'],
      windowMs: [290, 800],
      say:
        'The delete now comes after the write has reached the replica, so it removes the stale ' +
        'copy, and every later miss reads the new value. Europe is stale only while its replica ' +
        'lags.',
      highlight: [
        { message: 'set', from: 'c1' },
        { message: 'delete', from: 'eu-daemon', to: 'eu-a0' },
        { panel: 'Copies', ids: ['eu-db', 'eu-a0'], note: 'the stale value has been deleted' },
      ],
    },
    {
      name: 'cut-off',
      act: 'Cut one cache off',
      setup: 'The US now has two caches. us-b0 is unreachable while web1 writes twice.',
      change: { scenario: 'memcache/buffered-delete' },
      panels: ['Copies'],
      ask: multipleChoice('What does the daemon do with the deletes for us-b0?', {
        'It saves them for later': CORRECT,
        'It drops them':
          'us-b0 still has the old value in memory, and would serve it when it is back.',
        'It stops until they succeed':
          'Then one unreachable cache would make all the others stale.',
      }),
      windowMs: [95, 720],
      say:
        'The daemon has one buffer per cache. It keeps sending to us-a0, and replays the ' +
        'buffered deletes when us-b0 responds again.',
      highlight: [
        { message: 'delete', from: 'us-daemon', to: 'us-a0' },
        { message: 'delete', from: 'us-daemon', to: 'us-b0', note: 'delete, replayed' },
        { panel: 'Copies', ids: ['us-b0'], note: 'the old value is gone' },
      ],
    },
  ],
  challenge,
};
