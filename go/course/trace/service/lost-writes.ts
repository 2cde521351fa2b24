/** Compares the last reply about a key with the last put of that key that a server has accepted. */
import { describeFrame } from '../../stacks.ts';
import { groupOf } from '../raw-trace.ts';
import type { Rpc } from '../rpcs.ts';
import { describeTime, originOf } from './phrases.ts';
import { errOf, fieldOf, type ServiceTrace } from './service-trace.ts';
import { movedShard, shardOfKey } from './shards.ts';

/** Returns the key that an RPC reads or writes. Undefined for any other RPC. */
export function keyOf({ args }: Rpc): string | undefined {
  const key = fieldOf(args, 'key');
  return typeof key === 'string' ? key : undefined;
}

/**
 * Returns one line if a reply does not reflect an earlier put. The line names a restart between
 * the two replies if there was one, and otherwise the line that has accepted the put.
 */
export function describeLostWrite(trace: ServiceTrace, later: Rpc): string[] {
  const key = keyOf(later);
  const put = trace.rpcs.findLast(
    (rpc) =>
      rpc.method === 'Put' &&
      keyOf(rpc) === key &&
      errOf(rpc) === 'OK' &&
      rpc.isAnswered === true &&
      rpc.replier!.ns < later.sentNs,
  );
  if (key === undefined || put === undefined) return [];
  const group = groupOf(put.to ?? '');
  // Any request to move the shard may have taken effect, even if it has no reply.
  const shard = shardOfKey(key, trace);
  const isMove = (rpc: Rpc): boolean =>
    shard !== undefined && movedShard(rpc) === shard && rpc.isHandled === true;
  const sincePut = trace.rpcs.filter(
    (rpc) => groupOf(rpc.to ?? '') === group && (rpc.replier?.ns ?? rpc.sentNs) > put.replier!.ns,
  );
  const hasMoved = sincePut.some(isMove);
  const isDisowned =
    shard !== undefined && errOf(later) === 'ErrWrongGroup' && groupOf(later.to ?? '') === group;
  if (!(isDisowned && !hasMoved) && !lacksWrite(later, put)) return [];
  const putTime = describeTime(put.replier!.ns);
  const accepted = `${put.to} accepted a put of ${JSON.stringify(key)} at ${putTime}`;
  const source = hasMoved ? sincePut.find((rpc) => isMove(rpc) && errOf(rpc) === 'OK') : later;
  const server = source?.replier?.server;
  const start = server && trace.starts.get(server);
  if (start !== undefined && server!.incarnation > 1 && start.ns > put.replier!.ns) {
    const restart = `${server!.node} restarted at ${describeTime(start.ns)}`;
    const next = hasMoved ? `replied to ${source!.method}` : 'gave this different reply';
    return [`${accepted}. ${restart} in ${describeFrame(start.frame)}, and then ${next}`];
  }
  const origin = originOf(put, trace.module);
  return [`${accepted} (event ${put.handlerEvent})${origin ? `. It chose OK at ${origin}` : ''}`];
}

/** Returns true if a reply says that a key is missing, or older than a put has made it. */
function lacksWrite(later: Rpc, put: Rpc): boolean {
  if (errOf(later) === 'ErrNoKey') return true;
  const isRead = later.method === 'Get' && errOf(later) === 'OK';
  return isRead && Number(fieldOf(later.reply, 'version')) <= Number(fieldOf(put.args, 'version'));
}
