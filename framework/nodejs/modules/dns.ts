/** Simulates `node:dns`. The name of each node resolves to its address. */
import host from 'node:dns';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { LOOPBACK, resolveHost } from '../network/addresses.ts';
import { mapValues, withCallback, withPromise, type Callback } from '../runtime/callbacks.ts';
import { currentProcess } from '../runtime/current.ts';
import { codedError, lookupError } from '../runtime/errors.ts';
import { rejectUse, simulateModule } from '../runtime/unsupported.ts';

function addressFor(hostname: string, syscall?: string): string {
  const address = hostname ? resolveHost(currentProcess().world, hostname) : LOOPBACK;
  if (address === undefined) throw lookupError(hostname, syscall);
  return address;
}

function lookupNow(hostname: string, options?: { all?: boolean }): object {
  const address = addressFor(hostname);
  const found = { address, family: isIP(address) };
  return options?.all === true ? [found] : found;
}

function lookup(hostname: string, ...rest: unknown[]): void {
  const callback = rest.pop() as Callback;
  withCallback(lookupNow)(hostname, rest[0], (error: unknown, found?: host.LookupAddress) => {
    if (found === undefined || Array.isArray(found)) callback(error, found);
    else callback(null, found.address, found.family);
  });
}

/** Returns a name's records of one type. A node has only an IPv4 address. */
function resolve(hostname: string, type: unknown = 'A'): string[] {
  if (typeof type !== 'string' || type === 'A') return [addressFor(hostname, 'queryA')];
  if (type !== 'AAAA' && type !== 'CNAME') rejectUse(`DNS records of type ${type}`);
  const syscall = `query${type[0]}${type.slice(1).toLowerCase()}`;
  addressFor(hostname, syscall);
  const error = codedError('ENODATA', `${syscall} ENODATA ${hostname}`);
  throw Object.assign(error, { syscall, hostname });
}

const resolvers = {
  resolve,
  resolve4: (hostname: string, options?: { ttl?: boolean }) =>
    resolve(hostname).map((address) => (options?.ttl === true ? { address, ttl: 0 } : address)),
  resolve6: (hostname: string) => resolve(hostname, 'AAAA'),
  resolveCname: (hostname: string) => resolve(hostname, 'CNAME'),
};
const settings = {
  getServers: (): string[] => [],
  setServers(): void {},
  getDefaultResultOrder: (): string => 'verbatim',
  setDefaultResultOrder(): void {},
};

/** Adds the class `Resolver`, whose methods are the functions of the module. */
function withResolver(module: Record<string, unknown>): object {
  class Resolver {
    cancel(): void {}

    setLocalAddress(): void {}
  }
  const methods = Object.entries(module).filter(([name]) =>
    /^(resolve|reverse|[gs]etServers)/.test(name),
  );
  Object.assign(Resolver.prototype, Object.fromEntries(methods));
  return Object.assign(module, { Resolver });
}

export const dnsPromises: object = withResolver(
  simulateModule('dns.promises', host.promises, {
    ...settings,
    ...mapValues(resolvers, withPromise),
    lookup: withPromise(lookupNow),
  }),
);

export const dns: object = withResolver(
  simulateModule('dns', host, {
    ...settings,
    ...mapValues(resolvers, withCallback),
    lookup: Object.assign(lookup, { [promisify.custom]: withPromise(lookupNow) }),
    promises: dnsPromises,
  }),
);
