import type { Lesson } from '../../harness/live/lesson.ts';

/** Lab 5A: freeze at the source, install at the destination, delete at the source. */
export const movingShard: Lesson = {
  name: 'moving-shard',
  title: 'Where is a shard while it moves?',
  source: 'Lab 5A, moving shards',
  text:
    'Group 2 joins and takes over half of the shards from group 1. The controller asks group 1 ' +
    "to freeze each shard, and the reply contains the shard's keys. Does group 1 still need to " +
    'store them after that?',
  run: { scenario: 'shardkv/join-basic', seed: '1' },
  steps: [
    {
      act: 'Watch six shards move',
      say:
        'Each shard moves in three steps: group 1 freezes it, group 2 installs it, and group 1 ' +
        'deletes it. No group serves the shard between the freeze and the install, and both ' +
        'groups store it between the install and the delete.',
      windowMs: [808, 826],
    },
    {
      act: 'Lose the reply to a freeze',
      change: {
        edits: {
          messages: [{ link: 'g1.s1>ctrler', type: 'freezeShard.reply', n: 0, fate: 'drop' }],
        },
      },
      say:
        'The controller receives no reply and resends the request. Group 1 has already frozen ' +
        'the shard, and replies with the same keys again.',
      windowMs: [808, 1000],
    },
    {
      act: 'Discard the keys after replying to the freeze',
      change: { specimen: 'S29' },
      say:
        'The reply is now the only copy of the keys. The network can lose it, and the ' +
        'controller can crash after receiving it. A group may delete a shard only after the ' +
        'next owner has stored it.',
      windowMs: [808, 813],
      reason: 'although that put was acknowledged',
    },
  ],
};
