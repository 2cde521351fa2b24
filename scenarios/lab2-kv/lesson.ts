import type { Lesson } from '../../harness/live/lesson.ts';
import type { Edits } from '../../harness/live/run-spec.ts';

/** Returns plan edits that drop the first message of a type on a link. */
function without(link: string, type: string): Edits {
  return { messages: [{ link, type, n: 0, fate: 'drop' }] };
}

/** A lesson on why a clerk must return ErrMaybe after it has retransmitted a put. */
export const errMaybe: Lesson = {
  name: 'err-maybe',
  title: 'Why a put may answer "maybe"',
  source: 'Lab 2, key/value server with dropped messages',
  text:
    'A put carries the version that it expects, so the server carries it out once at most, ' +
    'however often it arrives. Then why can a client not always be told whether its put has ' +
    'happened?',
  run: {
    scenario: 'kv/unreliable-net',
    seed: '1',
    params: { rounds: 1 },
    world: { profile: 'steady' },
  },
  steps: [
    {
      act: 'Watch a put',
      say: 'The key is new, at version 0. The put makes it version 1, and a get reads it back.',
      windowMs: [0, 2],
    },
    {
      act: 'Lose the request',
      change: { edits: without('c0>server', 'put') },
      say:
        'c0 hears nothing, and sends the put again. The server sees it for the first time, and ' +
        'the answer is a plain OK.',
      windowMs: [0, 153],
    },
    {
      act: 'Lose the reply',
      change: { edits: without('server>c0', 'put.reply') },
      say:
        'To c0 this looks the same. But now the second put finds version 1, its own work, and ' +
        'is refused with ErrVersion. Somebody else could have made that version, too: all that ' +
        'c0 knows is ErrMaybe.',
      windowMs: [0, 154],
    },
    {
      act: 'Pass the ErrVersion on',
      change: { specimen: 'KV1', edits: without('server>c0', 'put.reply') },
      say:
        'c0 is told that its put did not happen, and the key has its value. With a lock this ' +
        'means that a client holds it and does not know. ErrVersion is the truth only if the ' +
        'first request was answered.',
      windowMs: [0, 154],
      reason: 'answered "ErrVersion"',
    },
  ],
};
