import type { MessagesView, MessageLabel, Sent } from '../../framework/pack/view.ts';
import type {
  DeleteArgs,
  DeleteReply,
  FreezeArgs,
  FreezeReply,
  InstallArgs,
  InstallReply,
  Refused,
} from '../../shardkv/index.ts';

type Args = FreezeArgs | InstallArgs | DeleteArgs;
type Reply = FreezeReply | InstallReply | DeleteReply | Refused;

/** Human-readable descriptions of the shard migration messages for the viewer. */
export const shardWords: MessagesView = {
  kind: 'messages',
  words: {
    freezeShard: ({ shard }: FreezeArgs) => `freeze shard ${shard}`,
    'freezeShard.reply': answers('freezes'),
    installShard: ({ shard }: InstallArgs) => `install shard ${shard}`,
    'installShard.reply': answers('installs'),
    deleteShard: ({ shard }: DeleteArgs) => `delete shard ${shard}`,
    'deleteShard.reply': answers('deletes'),
  },
};

function answers(does: string): (reply: Reply, sent: Sent<Args>) => MessageLabel {
  return (reply, { request: { shard, num } }) => {
    const { err } = reply;
    if (err === 'OK')
      return { short: err, told: `${does} shard ${shard} for configuration ${num}` };
    if (err !== 'ErrOldConfig') return { short: err };
    const why =
      `the request is for configuration ${num}, but the shard ` +
      `is at configuration ${reply.num}`;
    return { short: err, told: `rejects a request for shard ${shard}: ${why}` };
  };
}
