import type { Lesson } from '../../harness/index.ts';

/** One-sided reads need nobody's consent: so who stops them? */
export const oneSided: Lesson = {
  name: 'one-sided',
  title: 'Memory that no longer counts',
  source: 'FaRM §3, §5.2',
  text:
    'A network card reads the memory of another machine without asking its processor. That is ' +
    'fast, and it works just as well when the others have long replaced that machine. How can ' +
    'anybody know that what was read still counts?',
  run: { scenario: 'farm/cut-off', seed: '1' },
  steps: [
    {
      act: 'Watch transactions commit',
      change: { edits: { gone: ['cut'] } },
      say:
        'A coordinator reads, locks at the primaries, reads again what it has not locked, writes ' +
        'to the backups and then to the primaries. Only a lock needs the processor of another ' +
        'machine.',
      windowMs: [40.5, 44],
      shows: [{ node: 's1', fields: { is: 'member' }, byMs: 40 }],
    },
    {
      act: 'Cut off a primary with one application',
      say:
        's1 has k0, and c1 goes on reading it there. The manager hears nothing of s1, and waits ' +
        'until its lease is over for certain. By then s1 says nothing to c1 any more, and the ' +
        'others go on without it, in configuration 2.',
      windowMs: [90, 700],
      shows: [{ node: 's2', fields: { configuration: 2, is: 'member' }, byMs: 800 }],
    },
    {
      act: 'Answer without a lease',
      change: { specimen: 'FA7' },
      say:
        'The memory of s1 is as it was, and c1 is told an old balance that others have changed. ' +
        'No lock and no version shows that: they are old, too.',
      windowMs: [400, 900],
      reason: 'no order of the operations allows that result',
    },
  ],
};
