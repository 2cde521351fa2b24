/** Creates errors with the codes, fields and messages of Node.js on Linux. */
import { inspect } from 'node:util';

/** The number and the description of each system error that the simulated modules report. */
const SYSTEM_ERRORS = {
  ENOENT: [-2, 'no such file or directory'],
  ESRCH: [-3, 'no such process'],
  EIO: [-5, 'i/o error'],
  EBADF: [-9, 'bad file descriptor'],
  EACCES: [-13, 'permission denied'],
  EEXIST: [-17, 'file already exists'],
  ENOTDIR: [-20, 'not a directory'],
  EISDIR: [-21, 'illegal operation on a directory'],
  EINVAL: [-22, 'invalid argument'],
  EFBIG: [-27, 'file too large'],
  ENOSPC: [-28, 'no space left on device'],
  EROFS: [-30, 'read-only file system'],
  EPIPE: [-32, 'broken pipe'],
  ENOTEMPTY: [-39, 'directory not empty'],
  EMSGSIZE: [-90, 'message too long'],
  EADDRINUSE: [-98, 'address already in use'],
  EADDRNOTAVAIL: [-99, 'address not available'],
  ECONNRESET: [-104, 'connection reset by peer'],
  ETIMEDOUT: [-110, 'connection timed out'],
  ECONNREFUSED: [-111, 'connection refused'],
  EHOSTUNREACH: [-113, 'host is unreachable'],
  ECANCELED: [-125, 'operation canceled'],
  ENOTFOUND: [-3008, 'unknown node or service'],
} as const;

export type SystemCode = keyof typeof SYSTEM_ERRORS;

function systemError(message: string, code: SystemCode, fields: object): Error {
  return Object.assign(new Error(message), { errno: SYSTEM_ERRORS[code][0], code, ...fields });
}

/** Returns an error such as `ENOENT: no such file or directory, open 'a'`. */
export function fileError(code: SystemCode, syscall: string, path?: string, dest?: string): Error {
  const paths = [path, dest].filter((name) => name !== undefined).map((name) => ` '${name}'`);
  const message = `${code}: ${SYSTEM_ERRORS[code][1]}, ${syscall}${paths.join(' ->')}`;
  return systemError(message, code, { syscall, ...(path && { path }), ...(dest && { dest }) });
}

/** Returns an error such as `connect ECONNREFUSED 10.0.0.1:80`. */
export function socketError(
  code: SystemCode,
  syscall: string,
  at?: { readonly address: string; readonly port?: number },
): Error {
  const description = syscall === 'listen' ? `: ${SYSTEM_ERRORS[code][1]}` : '';
  const place = at === undefined ? '' : ` ${at.address}${at.port ? `:${at.port}` : ''}`;
  return systemError(`${syscall} ${code}${description}${place}`, code, { syscall, ...at });
}

export function lookupError(hostname: string, syscall: string = 'getaddrinfo'): Error {
  return systemError(`${syscall} ENOTFOUND ${hostname}`, 'ENOTFOUND', { syscall, hostname });
}

/** Returns an error with one of Node's `ERR_` codes. */
export function codedError(code: string, message: string, type: ErrorConstructor = Error): Error {
  const error = Object.assign(new type(message), { code });
  if (!code.startsWith('ERR_')) return error;
  return Object.defineProperty(error, 'toString', {
    value: textWithCode,
    writable: true,
    configurable: true,
  });
}

function textWithCode(this: NodeJS.ErrnoException): string {
  return `${this.name} [${this.code}]: ${this.message}`;
}

/** Describes a value as Node's errors do, such as `type string ('a')`. */
function describeType(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (typeof value === 'function') return `function ${value.name}`;
  if (typeof value === 'object') {
    const name: unknown = value.constructor?.name;
    return name ? `an instance of ${name as string}` : inspect(value, { depth: -1 });
  }
  const text = inspect(value);
  return `type ${typeof value} (${text.length > 28 ? `${text.slice(0, 25)}...` : text})`;
}

const roleOf = (name: string): string => (name.includes('.') ? 'property' : 'argument');

/** Returns Node's error for an argument of the wrong type. */
export function argumentError(name: string, expected: string, value: unknown): Error {
  const received = describeType(value);
  const message = `The "${name}" ${roleOf(name)} must be ${expected}. Received ${received}`;
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError);
}

/** Returns Node's error for an argument of the right type but with a wrong value. */
export function valueError(name: string, value: unknown, reason: string = 'is invalid'): Error {
  const message = `The ${roleOf(name)} '${name}' ${reason}. Received ${inspect(value)}`;
  return codedError('ERR_INVALID_ARG_VALUE', message, TypeError);
}

export function rangeError(name: string, range: string, value: unknown): Error {
  const isLarge = Number.isInteger(value) && Math.abs(value as number) > 2 ** 32;
  const shown = inspect(value, { numericSeparator: isLarge || typeof value === 'bigint' });
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${shown}`;
  return codedError('ERR_OUT_OF_RANGE', message, RangeError);
}

export function requireType(value: unknown, name: string, type: string): void {
  const isObject = type !== 'object' || (value !== null && !Array.isArray(value));
  if (typeof value !== type || !isObject) throw argumentError(name, `of type ${type}`, value);
}

/** Like {@link requireType}, but also accepts undefined. */
export function allowType(value: unknown, name: string, type: string): void {
  if (value !== undefined) requireType(value, name, type);
}

export function requireFunction(value: unknown, name: string = 'callback'): void {
  requireType(value, name, 'function');
}

export function validInteger(
  value: unknown,
  name: string,
  min: number = Number.MIN_SAFE_INTEGER,
  max: number = Number.MAX_SAFE_INTEGER,
): number {
  if (typeof value !== 'number') throw argumentError(name, 'of type number', value);
  if (!Number.isInteger(value)) throw rangeError(name, 'an integer', value);
  if (value < min || value > max) throw rangeError(name, `>= ${min} && <= ${max}`, value);
  return value;
}

export function validSignal(signal: unknown): AbortSignal | undefined {
  if (signal === undefined || 'aborted' in Object(signal)) return signal as AbortSignal | undefined;
  throw argumentError('options.signal', 'an instance of AbortSignal', signal);
}

/** Returns a port as a number. Throws `ERR_SOCKET_BAD_PORT` if it is not a valid port. */
export function validPort(port: unknown, min: 0 | 1 = 0): number {
  const isNumeric = typeof port === 'number' || (typeof port === 'string' && port.trim() !== '');
  const number = isNumeric ? Number(port) : NaN;
  if (Number.isInteger(number) && number >= min && number < 65_536) return number;
  const received = describeType(port);
  const message = `Port should be ${min ? '>' : '>='} 0 and < 65536. Received ${received}.`;
  throw codedError('ERR_SOCKET_BAD_PORT', message, RangeError);
}

export function abortError(signal: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: signal.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}
