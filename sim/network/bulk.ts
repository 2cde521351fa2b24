import { sizeOf } from '../hardware/size.ts';

/** A reply with extra simulated bytes that have no content. */
export class BulkReply {
  readonly reply: unknown;
  readonly bytes: number;

  constructor(reply: unknown, bytes: number) {
    this.reply = reply;
    this.bytes = bytes;
  }
}

/**
 * Wraps a handler's reply so that it counts as `bytes` larger. The extra bytes appear in byte
 * counts and take time on network cards. The caller receives only `reply`.
 * @throws RangeError if `bytes` is not a valid size
 */
export function bulk(reply: unknown, bytes: number): BulkReply {
  return new BulkReply(reply, sizeOf('bulk', bytes));
}
