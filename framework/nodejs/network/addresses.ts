/** Maps node names to IPv4 addresses. The nodes get 10.0.0.1, 10.0.0.2 and so on, in order. */
import { isIP } from 'node:net';
import type { World } from '../../../sim/index.ts';

export const LOOPBACK = '127.0.0.1';
const HOSTS_PER_SUBNET = 254;

export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1' || isWildcard(address);
}

export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

function addressAt(index: number): string {
  return `10.0.${Math.floor(index / HOSTS_PER_SUBNET)}.${(index % HOSTS_PER_SUBNET) + 1}`;
}

export function addressOf(world: World, id: string): string {
  return addressAt(world.nodeIds().indexOf(id));
}

/** Returns the address of a host name, or undefined if no node has that name. */
export function resolveHost(world: World, name: string): string | undefined {
  if (isIP(name) !== 0) return name.replace(/^::ffff:(?=\d+\.)/, '');
  const lower = name.toLowerCase();
  if (lower === 'localhost') return LOOPBACK;
  const index = world.nodeIds().findIndex((id) => id.toLowerCase() === lower);
  return index === -1 ? undefined : addressAt(index);
}

/** Returns the name of the node that has an address, or undefined if there is none. */
export function nodeAt(world: World, address: string): string | undefined {
  return world.nodeIds().find((_id, index) => addressAt(index) === address);
}
