import type { GetArgs, GetReply, PutArgs, PutReply } from '../../kvsrv/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { traceLayerCall } from '../../framework/definitions/recording/layer-call.ts';

/**
 * Checks that a server reveals a write only once it is durable. The format of the server's files is
 * unknown, but a write cannot be durable if nothing at all has become durable since its put
 * arrived.
 */
export class DurableReplies {
  private readonly t: Pick<Tester<unknown, unknown>, 'expect' | 'world'>;
  private readonly id: string;
  /** For each version and key, the disk's count of flushes when a put first asked to write it. */
  private readonly arrivals = new Map<string, number>();
  /** The puts without a reply. Once a put has one, it has been checked or has written nothing. */
  private readonly pending = new Set<PutArgs>();

  constructor(t: Pick<Tester<unknown, unknown>, 'expect' | 'world'>, id: string) {
    this.t = t;
    this.id = id;
  }

  putArrived(put: PutArgs): void {
    this.pending.add(put);
    const write = `${put.version + 1} ${put.key}`;
    if (!this.arrivals.has(write)) this.arrivals.set(write, this.t.world.disk(this.id).flushes);
  }

  putReplied(put: PutArgs, reply: PutReply): void {
    this.pending.delete(put);
    if (reply?.err === 'OK') this.expectDurable('acknowledged', put.key, put.version + 1, reply);
  }

  /** Checks a get that has returned the value of a put which is still in progress. */
  getReplied({ key }: GetArgs, reply: GetReply): void {
    if (reply?.err !== 'OK') return;
    const { value, version } = reply;
    const isSource = (put: PutArgs): boolean =>
      put.key === key && put.value === value && put.version + 1 === version;
    if ([...this.pending].some(isSource)) this.expectDurable('returned', key, version, reply);
  }

  private expectDurable(verb: string, key: string, version: number, reply: object): void {
    const { t, id } = this;
    const holds = this.arrivals.get(`${version} ${key}`) !== t.world.disk(id).flushes;
    // The failure keeps the reply from being sent, so the trace would lack it.
    if (!holds) traceLayerCall(t.world, id, () => ({ name: 'the handler', result: reply }));
    t.expect('a write is durable before the server reveals it', holds, () => ({
      kind: `a write is ${verb} before it is durable`,
      subject: { node: id, key },
      message:
        `${id} ${verb} version ${version} of "${key}", although nothing had become durable on ` +
        'its disk since the put of that version arrived',
    }));
  }
}
