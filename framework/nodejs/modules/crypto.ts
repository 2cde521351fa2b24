/**
 * Simulates `node:crypto`. Hashes and ciphers are the host's. Random bytes come from the node's
 * random stream. Functions that draw from the host's generator internally are not supported.
 */
import host from 'node:crypto';
import { withCallback, type AnyFunction } from '../runtime/callbacks.ts';
import { now } from '../runtime/date.ts';
import { argumentError, codedError } from '../runtime/errors.ts';
import { rejectUse, simulateModule } from '../runtime/unsupported.ts';
import { bytesOf, subtle } from './web-crypto.ts';
import { random, randomStream } from '../runtime/random.ts';

function randomFillSync<T extends ArrayBufferView>(target: T, offset = 0, size?: number): T {
  const unit = (target as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1;
  const end = size === undefined ? undefined : (offset + size) * unit;
  const bytes = bytesOf(target).subarray(offset * unit, end);
  const source = randomStream();
  for (let i = 0, word = 0; i < bytes.length; i++, word >>>= 8) {
    if (i % 4 === 0) word = source.uint32();
    bytes[i] = word;
  }
  return target;
}

function randomBytes(size: number): Buffer {
  if (typeof size !== 'number') throw argumentError('size', 'of type number', size);
  return randomFillSync(Buffer.alloc(size));
}

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  if (!Number.isSafeInteger(max)) throw argumentError('max', 'a safe integer', max);
  if (max > min) return min + Math.floor(random() * (max - min));
  const message = `The value of "max" is out of range. It must be greater than ${min}.`;
  throw codedError('ERR_OUT_OF_RANGE', message, RangeError);
}

function randomUUID(): string {
  return formatUuid(randomBytes(16), 4);
}

function randomUUIDv7(): string {
  const bytes = randomBytes(16);
  bytes.writeUIntBE(now(), 0, 6);
  return formatUuid(bytes, 7);
}

/** Sets the version and the variant of a UUID (RFC 9562, section 4), and returns its text. */
function formatUuid(bytes: Buffer, version: number): string {
  bytes[6] = (bytes[6]! & 0x0f) | (version << 4);
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Returns a function that is asynchronous only if its last argument is a callback. */
function withOptionalCallback(work: AnyFunction): AnyFunction {
  const later = withCallback(work);
  return (...args) => (typeof args.at(-1) === 'function' ? later(...args) : work(...args));
}

/** Rejects a key whose signatures are random: ECDSA, DSA and RSA-PSS. */
function requireDeterministic(key: unknown): void {
  const { key: inner = key, padding } = key as { key?: unknown; padding?: number };
  const object = inner instanceof host.KeyObject ? inner : host.createPrivateKey(key as string);
  const type = padding === host.constants.RSA_PKCS1_PSS_PADDING ? 'rsa-pss' : undefined;
  const scheme = type ?? object.asymmetricKeyType ?? '';
  if (!['rsa', 'ed25519', 'ed448'].includes(scheme)) rejectUse(`a random signature (${scheme})`);
}

function createSign(...given: Parameters<typeof host.createSign>): host.Sign {
  const signer = host.createSign(...given);
  const sign = signer.sign.bind(signer) as (...args: unknown[]) => unknown;
  return Object.assign(signer, {
    sign(key: unknown, encoding: unknown) {
      requireDeterministic(key);
      return sign(key, encoding);
    },
  });
}

const getRandomValues = (target: ArrayBufferView): ArrayBufferView => randomFillSync(target);

/** The global `crypto`. */
export const webcrypto: object = { getRandomValues, randomUUID, subtle };

const PURE = [
  ...['createHash', 'createHmac', 'hash', 'Hash', 'Hmac', 'timingSafeEqual', 'getHashes'],
  ...['createCipheriv', 'createDecipheriv', 'Cipheriv', 'Decipheriv', 'getCiphers', 'getCurves'],
  ...['createSecretKey', 'createPublicKey', 'createPrivateKey', 'KeyObject', 'X509Certificate'],
  ...['pbkdf2Sync', 'scryptSync', 'hkdfSync', 'createVerify', 'Verify', 'getCipherInfo'],
  ...['privateDecrypt', 'publicDecrypt', 'privateEncrypt', 'getFips'],
  ...['argon2Sync', 'createMac', 'getMacs'],
];

export const crypto: object = simulateModule(
  'crypto',
  host,
  {
    ...webcrypto,
    webcrypto,
    randomBytes: withOptionalCallback(randomBytes),
    ...Object.fromEntries(
      ['pseudoRandomBytes', 'prng', 'rng'].map((alias) => [
        alias,
        withOptionalCallback(randomBytes),
      ]),
    ),
    randomUUIDv7,
    fips: 0,
    argon2: withCallback(host.argon2Sync),
    randomInt: withOptionalCallback(randomInt),
    randomFillSync,
    randomFill: withCallback(randomFillSync),
    pbkdf2: withCallback(host.pbkdf2Sync),
    scrypt: withCallback(host.scryptSync),
    hkdf: withCallback(host.hkdfSync),
    createSign,
    sign: withOptionalCallback((algorithm: string, data: Buffer, key: string) => {
      requireDeterministic(key);
      return host.sign(algorithm, data, key);
    }),
    verify: withOptionalCallback(host.verify),
  },
  PURE,
);
