import type { Lesson } from '../../harness/live/lesson.ts';
import type { Edits } from '../../harness/live/run-spec.ts';

/** Returns plan edits that drop the first message of a type on a link. */
function without(link: string, type: string): Edits {
  return { messages: [{ link, type, n: 0, fate: 'drop' }] };
}

/** A lesson on why a clerk must return ErrMaybe after it has retransmitted a put. */
export const errMaybe: Lesson = {
  name: 'err-maybe',
  title: 'Why a put can return ErrMaybe',
  source: 'Lab 2, key/value server with dropped messages',
  text:
    'A put carries the version that it expects, so the server applies it at most once, no ' +
    'matter how often it arrives. Why can a client still not always know whether its put was ' +
    'applied?',
  run: {
    scenario: 'kv/unreliable-net',
    seed: '1',
    params: { rounds: 1 },
    world: { profile: 'steady' },
  },
  steps: [
    {
      act: 'Watch a put',
      say:
        'The key does not exist yet, so its version is 0. The put creates it with version 1, ' +
        'and a get reads it back.',
      windowMs: [0, 2],
    },
    {
      act: 'Lose the request',
      change: { edits: without('c0>server', 'put') },
      say:
        'c0 receives no reply and resends the put. The server sees the put for the first time, ' +
        'applies it and replies OK.',
      windowMs: [0, 153],
    },
    {
      act: 'Lose the reply',
      change: { edits: without('server>c0', 'put.reply') },
      say:
        'c0 again receives no reply and resends the put. This time the first put was applied, ' +
        "so the server rejects the second with ErrVersion. Another client's put would cause the " +
        'same error, so c0 can only return ErrMaybe.',
      windowMs: [0, 154],
    },
    {
      act: 'Return ErrVersion after a retry',
      change: { specimen: 'KV1', edits: without('server>c0', 'put.reply') },
      say:
        'The clerk reports that the put failed, although the key has the new value. If the put ' +
        'had acquired a lock, the client would hold the lock without knowing it. ErrVersion ' +
        'proves that a put failed only if it is the reply to the first attempt.',
      windowMs: [0, 154],
      reason: 'answered "ErrVersion"',
    },
  ],
};
