/** Parses and validates the arguments of `connect` and `listen`. */
import type { LookupAddress } from 'node:dns';
import { BlockList, isIP, type AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import {
  allowType,
  argumentError,
  codedError,
  validInteger,
  validPort,
  valueError,
} from '../runtime/errors.ts';
import { rejectUse } from '../runtime/unsupported.ts';

/** A function like `dns.lookup`. */
export type Lookup = (
  name: string,
  options: unknown,
  done: (error: Error | null, found?: string | LookupAddress[], family?: number) => void,
) => void;

/** The options with which Linux lets two sockets have the same port. */
export interface PortSharing {
  readonly reusePort?: boolean | undefined;
  readonly reuseAddr?: boolean | undefined;
  readonly ipv6Only?: boolean | undefined;
}

/** The local address of a socket, and how the socket shares its port. */
export interface Binding {
  readonly address: string;
  readonly sharing: PortSharing;
}

/** The options of `connect` and of `listen`. */
export interface Endpoint extends PortSharing {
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
  readonly handle?: unknown;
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

/**
 * Ends the run if the options of two sockets ask to share a port. A simulated port has one socket,
 * and `EADDRINUSE` would blame a correct program.
 */
export function rejectSharedPort(first: Binding, second: Binding): void {
  const option = (['reusePort', 'reuseAddr'] as const).find(
    (name) => first.sharing[name] && second.sharing[name],
  );
  const [v4, v6] = [4, 6].map((family) => [first, second].find((b) => isIP(b.address) === family));
  const reason = option ?? (v4 && v6?.sharing.ipv6Only && 'ipv6Only');
  if (reason) rejectUse(`the option "${reason}" for two sockets on one port`);
}

export function validBlockList(list: unknown, option: string): BlockList {
  if (BlockList.isBlockList(list)) return list;
  throw argumentError(`options.${option}`, 'an instance of net.BlockList', list);
}

/** Returns undefined unless the list blocks the address. */
export function blockedError(list: BlockList | undefined, address: string): Error | undefined {
  if (list?.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4') !== true) return undefined;
  return codedError('ERR_IP_BLOCKED', `IP(${address}) is blocked by net.BlockList`);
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
