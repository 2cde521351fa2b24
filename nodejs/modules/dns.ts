/** Simulates `node:dns`. The name of each node resolves to its address. */
import host from 'node:dns';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { LOOPBACK, resolveHost } from '../network/addresses.ts';
import { mapValues, withCallback, withPromise, type Callback } from '../runtime/callbacks.ts';
import { currentProcess } from '../runtime/current.ts';
import { lookupError } from '../runtime/errors.ts';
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

const resolve4 = (hostname: string): string[] => [addressFor(hostname, 'queryA')];
const resolvers = {
  resolve: (hostname: string, type: string = 'A') =>
    type === 'A' ? resolve4(hostname) : rejectUse(`DNS records of type ${type}`),
  resolve4,
};
const settings = {
  getServers: (): string[] => [],
  getDefaultResultOrder: (): string => 'verbatim',
  setDefaultResultOrder(): void {},
};

export const dnsPromises: object = simulateModule('dns.promises', host.promises, {
  ...settings,
  ...mapValues(resolvers, withPromise),
  lookup: withPromise(lookupNow),
});

export const dns: object = simulateModule('dns', host, {
  ...settings,
  ...mapValues(resolvers, withCallback),
  lookup: Object.assign(lookup, { [promisify.custom]: withPromise(lookupNow) }),
  promises: dnsPromises,
});
