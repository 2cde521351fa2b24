import type { MessagesView, MessageLabel, Sent } from '../../framework/pack/view.ts';
import type {
  GetArgs,
  PutArgs,
  ReplicatedGetReply,
  ReplicatedPutReply,
} from '../../kvsrv/index.ts';

/** The part of a server's state that the message labels use: the version of each key. */
interface Server {
  readonly keys?: Readonly<Record<string, { readonly version: number }>>;
}

/** Labels for the messages between clerks and servers, with or without replication. */
export const kvWords: MessagesView = {
  kind: 'messages',
  words: {
    get: ({ key }: GetArgs) => `get ${key}`,
    'get.reply': (reply: ReplicatedGetReply) =>
      reply.err === 'OK' ? `${labelOfValue(reply.value)}, version ${reply.version}` : reply.err,
    put: ({ key, version }: PutArgs) => `put ${key}, version ${version}`,
    'put.reply': ({ err }: ReplicatedPutReply, sent: Sent<PutArgs, Server>): MessageLabel => {
      const { to, request, sender } = sent;
      const { key, version } = request;
      if (err === 'OK')
        return {
          short: err,
          told: `applies the put of ${key} from ${to}, which creates version ${version + 1}`,
        };
      // A user's server may not show its keys.
      if (sender.keys === undefined) return { short: err };
      const now = sender.keys[key]?.version ?? 0;
      if (err !== 'ErrVersion' || now === version) return { short: err };
      const why = `the key has version ${now}, not ${version}`;
      return { short: err, told: `rejects the put of ${key} from ${to}, because ${why}` };
    },
  },
};

/** A longer value, such as a configuration of lab 5, would cover the nodes. */
const MAX_VALUE_LENGTH = 24;

function labelOfValue(value: unknown): string {
  const text = String(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.length} characters` : text;
}
