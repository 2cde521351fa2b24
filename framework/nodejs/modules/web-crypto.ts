/**
 * Simulates `crypto.subtle`. The host computes in a thread pool, which would finish at an
 * unpredictable time, so these functions call the synchronous functions of `node:crypto`.
 */
import host, { type webcrypto } from 'node:crypto';
import { withPromise } from '../runtime/callbacks.ts';
import { rejectUse, unsupported } from '../runtime/unsupported.ts';

type Bytes = ArrayBufferView | ArrayBuffer;
type Key = webcrypto.CryptoKey;
type Algorithm = string | { readonly name: string; hash?: Algorithm; saltLength?: number };

const hostSubtle = host.webcrypto.subtle;

/** Returns a buffer that shares its memory with `data`. */
export function bytesOf(data: Bytes): Buffer {
  return ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data);
}

const nameOf = (algorithm: Algorithm): string =>
  typeof algorithm === 'string' ? algorithm : algorithm.name;

/** Checks that a key allows an operation, and returns the arguments for `node:crypto`. */
function signatureScheme(
  usage: 'sign' | 'verify',
  algorithm: Algorithm,
  key: Key,
): { hash: string | undefined; options: host.SignKeyObjectInput } {
  const { name } = key.algorithm;
  if (nameOf(algorithm).toUpperCase() !== name.toUpperCase() || !key.usages.includes(usage)) {
    throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
  }
  const { hash, saltLength } = { ...(algorithm as object), ...key.algorithm } as Exclude<
    Algorithm,
    string
  >;
  const pss = name === 'RSA-PSS' && { padding: host.constants.RSA_PKCS1_PSS_PADDING, saltLength };
  const options = { key: host.KeyObject.from(key), dsaEncoding: 'ieee-p1363', ...pss } as const;
  return { hash: hash === undefined ? undefined : nameOf(hash).replace('-', ''), options };
}

function signatureOf(
  usage: 'sign' | 'verify',
  algorithm: Algorithm,
  key: Key,
  data: Bytes,
): Buffer {
  const { hash, options } = signatureScheme(usage, algorithm, key);
  const { name } = key.algorithm;
  if (name === 'HMAC') return host.createHmac(hash!, options.key).update(bytesOf(data)).digest();
  if (!/^(RSASSA-PKCS1-v1_5|Ed\d+)$/.test(name)) rejectUse(`a random signature (${name})`);
  return host.sign(hash, bytesOf(data), options);
}

function verify(algorithm: Algorithm, key: Key, signature: Bytes, data: Bytes): boolean {
  if (key.type === 'secret') {
    return signatureOf('verify', algorithm, key, data).equals(bytesOf(signature));
  }
  const { hash, options } = signatureScheme('verify', algorithm, key);
  return host.verify(hash, bytesOf(data), options, bytesOf(signature));
}

const hostNames = Object.getOwnPropertyNames(Object.getPrototypeOf(hostSubtle));

export const subtle: object = {
  ...Object.fromEntries(hostNames.map((name) => [name, unsupported(`crypto.subtle.${name}`)])),
  // The host converts keys on the calling thread.
  importKey: hostSubtle.importKey.bind(hostSubtle),
  exportKey: hostSubtle.exportKey.bind(hostSubtle),
  digest: withPromise(
    (algorithm: Algorithm, data: Bytes) =>
      new Uint8Array(host.createHash(nameOf(algorithm)).update(bytesOf(data)).digest()).buffer,
  ),
  // The signature is computed at once, so that a rejected algorithm is reported with its caller.
  async sign(algorithm: Algorithm, key: Key, data: Bytes) {
    const signature = signatureOf('sign', algorithm, key, data);
    return await withPromise(() => new Uint8Array(signature).buffer)();
  },
  verify: withPromise(verify),
};
