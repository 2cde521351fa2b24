/** Simulates `node:os`. Every node is a Linux machine with one core, named after the node. */
import host from 'node:os';
import { encoded, type Options } from '../disk/arguments.ts';
import { addressOf } from '../network/addresses.ts';
import { currentProcess } from '../runtime/current.ts';
import { simulateModule } from '../runtime/unsupported.ts';

function networkInterface(address: string, bits: 8 | 16): object[] {
  const [netmask, internal] = bits === 8 ? ['255.0.0.0', true] : ['255.255.0.0', false];
  const mac = '00:00:00:00:00:00';
  return [{ address, netmask, family: 'IPv4', mac, internal, cidr: `${address}/${bits}` }];
}

const HOME = '/home/node';

export const os: object = simulateModule('os', host, {
  EOL: '\n',
  devNull: '/dev/null',
  hostname: () => currentProcess().incarnation.id,
  platform: () => 'linux',
  type: () => 'Linux',
  release: () => '6.0.0',
  version: () => '#1 SMP',
  arch: () => 'x64',
  machine: () => 'x86_64',
  endianness: () => 'LE',
  tmpdir: () => '/tmp',
  homedir: () => HOME,
  userInfo(options?: Options | null) {
    const [username, homedir] = ['node', HOME].map((name) => encoded(name, options ?? {}));
    return { uid: 1000, gid: 1000, username, homedir, shell: null };
  },
  availableParallelism: () => 1,
  cpus: () => [
    { model: 'simulated', speed: 1000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } },
  ],
  loadavg: () => [0, 0, 0],
  totalmem: () => 2 ** 32,
  freemem: () => 2 ** 31,
  getPriority: () => 0,
  uptime: () => currentProcess().monotonicMs / 1000,
  networkInterfaces() {
    const { world, incarnation: life } = currentProcess();
    const eth0 = networkInterface(addressOf(world, life.id), 16);
    return { lo: networkInterface('127.0.0.1', 8), eth0 };
  },
});
