import type { Env } from '../../sim/index.ts';
import { type Numbered, Stream, StreamReceiver } from '../parts/stream.ts';
import type { RegisterConfig } from './contract.ts';

/**
 * Connects a replica to all other replicas with ordered, reliable links.
 * @param deliver called with each update from another replica, in the order in which that replica
 *   sent its updates
 * @returns a function that sends an update to all other replicas. The caller must give its updates
 *   consecutive sequence numbers, starting from 1
 */
export function connectReplicas<Update extends Numbered>(
  env: Env,
  { replicas, repeatMs }: RegisterConfig,
  deliver: (update: Update) => void,
): (update: Update) => void {
  const links = new Map(
    replicas
      .filter((peer) => peer !== env.id)
      .map((peer) => {
        const stream = new Stream<Update>(env, repeatMs, (one) => env.send(peer, 'update', one));
        stream.open(0);
        return [peer, { stream, receiver: new StreamReceiver(deliver) }];
      }),
  );
  env.receive({
    update(update: Update, peer) {
      const { receiver } = links.get(peer)!;
      receiver.receive(update);
      env.send(peer, 'ack', { sn: receiver.delivered });
    },
    ack: ({ sn }: Numbered, peer) => links.get(peer)!.stream.acknowledge(sn),
  });
  return (update) => {
    for (const { stream } of links.values()) stream.send(update);
  };
}
