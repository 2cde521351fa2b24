import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { quota } from './node-cores.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-cores-');

test.each<[string, Record<string, string>, cores: number]>([
  ['a container of 2 cores', { self: '0::/\n', 'cpu.max': '200000 100000\n' }, 2],
  ['no limit', { self: '0::/\n', 'cpu.max': 'max 100000\n' }, Infinity],
  [
    'a service within a limited slice',
    {
      self: '0::/a.slice/b\n',
      'a.slice/cpu.max': '150000 100000',
      'a.slice/b/cpu.max': 'max 100000',
    },
    1.5,
  ],
  [
    'version 1',
    {
      self: '4:memory:/x\n1:cpu,cpuacct:/t\n0::/\n',
      'cpu/t/cpu.cfs_quota_us': '300000\n',
      'cpu/t/cpu.cfs_period_us': '100000\n',
      'cpu/cpu.cfs_quota_us': '-1\n',
      'cpu/cpu.cfs_period_us': '100000\n',
    },
    3,
  ],
  ['no control groups at all', {}, Infinity],
])('%s', (name, files, cores) => {
  const root = join(folder, name);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }

  expect(quota(root, join(root, 'self'))).toBe(cores);
});
