import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/**
 * Decodes a user's file as UTF-8, or as UTF-16 if it starts with that byte order mark. Invalid
 * bytes in source code become replacement characters, because they are normally in a comment.
 * @throws TypeError if data has invalid bytes
 */
export function decodeText(bytes: Uint8Array, content: 'data' | 'source'): string {
  return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: content === 'data' }).decode(
    bytes,
  );
}

/** Returns true if the bytes start with the byte order mark of UTF-16. */
export function hasUtf16Mark(bytes: Uint8Array): boolean {
  return getBOMEncoding(bytes)?.startsWith('utf-16') === true;
}
