import type { Persister } from '../../../raft/index.ts';
import type { Receiver } from './go-process.ts';
import type { Bytes } from './node-instance.ts';
import { storable, decodeUtf8, utf8 } from './text.ts';

/**
 * The ways in which a Go program can save its state. shims/host/persister.go uses the same codes.
 */
const SAVE = { withoutSnapshot: 0, withSnapshot: 1, withLastSnapshot: 2, append: 3 };

/** Marks a persisted snapshot that is not UTF-8. Each character after the mark is one byte. */
const BINARY = '\uFFFF';

/**
 * Returns the function that writes a Go program's save frames to the node's persister.
 * @param encode converts a snapshot to the string that the persister stores
 */
export function saverOf(
  persister: Persister,
  encode: (snapshot: Bytes) => string,
): Receiver['save'] {
  return ({ n, parts: [record = '', snapshot = ''] }) => {
    if (n === SAVE.append) return persister.append(storable(record));
    const last = n === SAVE.withLastSnapshot ? persister.readSnapshot() : undefined;
    persister.save(storable(record), n === SAVE.withSnapshot ? encode(snapshot) : last);
  };
}

/**
 * Encodes a snapshot so that one of Faultlab's services can read it from the persister. Binary data
 * that Raft has added to the service's text is preserved.
 */
export function encodeServiceSnapshot(snapshot: Bytes): string {
  const text = decodeUtf8(snapshot);
  return utf8(text) === snapshot ? text : BINARY + snapshot;
}

/** Reverses {@link encodeServiceSnapshot}. */
export function decodeServiceSnapshot(stored: string): Bytes {
  return stored.startsWith(BINARY) ? stored.slice(1) : utf8(stored);
}
