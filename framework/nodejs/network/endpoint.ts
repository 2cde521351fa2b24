/** Parses and validates the arguments of `connect` and `listen`. */
import type { LookupAddress } from 'node:dns';
import { isIP, type AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import {
  allowType,
  argumentError,
  codedError,
  validInteger,
  validPort,
  valueError,
} from '../runtime/errors.ts';

/** A function like `dns.lookup`. */
export type Lookup = (
  name: string,
  options: unknown,
  done: (error: Error | null, found?: string | LookupAddress[], family?: number) => void,
) => void;

/** The options of `connect` and of `listen`. */
export interface Endpoint {
  readonly port?: number | string | undefined;
  readonly host?: string | undefined;
  readonly path?: string | null | undefined;
  readonly timeout?: number;
  readonly signal?: AbortSignal;
  readonly lookup?: Lookup;
  readonly family?: number;
  readonly localAddress?: string;
  readonly localPort?: number;
  readonly autoSelectFamily?: boolean;
  readonly autoSelectFamilyAttemptTimeout?: number;
  readonly fd?: number;
}

/** Parses the arguments of `connect` or `listen`: options, a path, or a port and a host. */
export function parseEndpoint(args: readonly unknown[]): [Endpoint, (() => void) | undefined] {
  const [first, second] = args;
  const last = args.at(-1);
  const callback = typeof last === 'function' ? (last as () => void) : undefined;
  if (typeof first === 'object' && first !== null) return [first, callback];
  if (typeof first === 'string' && !(Number(first) >= 0)) return [{ path: first }, callback];
  const port = typeof first === 'function' ? undefined : (first as number | undefined);
  return [{ port, host: typeof second === 'string' ? second : undefined }, callback];
}

export function addressInfo(address: string, port: number): AddressInfo {
  return { address, family: `IPv${isIP(address)}`, port };
}

/** Returns the error for an address family from a `lookup` function, unless it is 4 or 6. */
export function familyError(family: unknown, host: string, port: number): Error | undefined {
  if (family === undefined || family === 4 || family === 6) return undefined;
  const message = `Invalid address family: ${inspect(family)} ${host}:${port}`;
  return Object.assign(codedError('ERR_INVALID_ADDRESS_FAMILY', message, RangeError), {
    host,
    port,
  });
}

export function invalidAddress(address: unknown): Error {
  return codedError('ERR_INVALID_IP_ADDRESS', `Invalid IP address: ${String(address)}`, TypeError);
}

/** Throws if the options of `connect` are invalid. */
export function checkConnectOptions(options: Endpoint): void {
  const {
    port,
    path,
    localAddress,
    localPort,
    autoSelectFamilyAttemptTimeout: attemptMs,
  } = options;
  if (port === undefined && (path ?? undefined) === undefined) {
    const message = 'The "options" or "port" or "path" argument must be specified';
    throw codedError('ERR_MISSING_ARGS', message, TypeError);
  }
  if (path) return allowType(path, 'options.path', 'string');
  if (localAddress && isIP(localAddress) === 0) throw invalidAddress(localAddress);
  if (localPort) allowType(localPort, 'options.localPort', 'number');
  if (typeof port !== 'number' && typeof port !== 'string') {
    throw argumentError('options.port', 'one of type number or string', port);
  }
  validPort(port);
  allowType(options.host || undefined, 'options.host', 'string');
  allowType(options.autoSelectFamily ?? undefined, 'options.autoSelectFamily', 'boolean');
  if (attemptMs != null) validInteger(attemptMs, 'options.autoSelectFamilyAttemptTimeout', 1);
  allowType(options.lookup ?? undefined, 'options.lookup', 'function');
}

/** Returns the port or the path on which a server is to listen. Throws if there is neither. */
export function listenTarget(options: Endpoint): number | string {
  const { port, path } = options;
  if (typeof port === 'number' || typeof port === 'string') return validPort(port);
  if (port === null || ('port' in options && port === undefined && !path)) return 0;
  if (typeof path === 'string' && !(Number(path) >= 0)) return path;
  const isGiven = 'port' in options || 'path' in options;
  throw valueError(
    'options',
    options,
    isGiven ? undefined : 'must have the property "port" or "path"',
  );
}
