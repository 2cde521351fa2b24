/** Measures the README's property under Vitest, compared with a test that does nothing. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { medianBy, repeat, time, withTempFolder } from './measure.ts';
import type { Table } from './table.ts';

const ROUNDS = 5;

const EMPTY_TEST = "import { test } from 'vitest';\ntest('nothing', () => {});\n";

/** Vitest would transform a linked package, whereas Node.js loads an installed one directly. */
const CONFIG = String.raw`export default {
  test: { server: { deps: { external: [/\/dist\//] } } },
};`;

/** The time of a whole command, in s. */
interface Cost {
  readonly cpuS: number;
  readonly realS: number;
}

/** Returns the README's test file, with a fixed seed so that each round does the same work. */
function readmeProperty(): string {
  const readme = readFileSync(packageFile('README.md'), 'utf8');
  const code = /```ts\n([^`]*fc\.assert[^`]*)```/.exec(readme)?.[1];
  if (code === undefined) throw new Error('README.md has no code block that calls fc.assert');
  return `${code}fc.configureGlobal({ seed: 1 });\n`;
}

function createProject(folder: string): void {
  const modules = join(folder, 'node_modules');
  mkdirSync(modules);
  symlinkSync(packageFile('.'), join(modules, 'faultlab'));
  for (const name of ['vitest', 'fast-check'])
    symlinkSync(packageFile(`node_modules/${name}`), join(modules, name));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'vitest.config.js'), CONFIG);
  writeFileSync(join(folder, 'empty.test.ts'), EMPTY_TEST);
  writeFileSync(join(folder, 'property.test.ts'), readmeProperty());
}

/** Runs a test file, which must pass. Only a shell reports the CPU time of Vitest's processes. */
async function measureTest(file: string, cwd: string): Promise<Cost> {
  const vitest = [process.execPath, 'node_modules/vitest/vitest.mjs', 'run', file];
  const { value: child, wallMs } = await time(() =>
    spawnSync('sh', ['-c', '"$@" >&2 && times', 'sh', ...vitest], { cwd, encoding: 'utf8' }),
  );
  if (child.status !== 0) throw new Error(`${file} failed:\n${child.error ?? child.stderr}`);
  const cpuS = [...child.stdout.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds),
    0,
  );
  return { cpuS, realS: wallMs / 1000 };
}

export async function run(): Promise<Table[]> {
  const rounds = await withTempFolder((folder) => {
    createProject(folder);
    const measureBoth = async (): Promise<Record<'empty' | 'property', Cost>> => ({
      empty: await measureTest('empty.test.ts', folder),
      property: await measureTest('property.test.ts', folder),
    });
    return repeat(ROUNDS, measureBoth, 1);
  });
  const rowOf = (name: string, unit: keyof Cost): (string | number)[] => [
    name,
    medianBy(rounds, ({ empty }) => empty[unit]),
    medianBy(rounds, ({ property }) => property[unit]),
    medianBy(rounds, ({ empty, property }) => property[unit] / empty[unit]),
  ];
  return [
    {
      title: `A whole run of Vitest, as the median of ${ROUNDS} alternating rounds`,
      columns: ['time', ['an empty test', 2], ["the README's property", 2], ['ratio', 1]],
      rows: [rowOf('CPU s', 'cpuS'), rowOf('real s', 'realS')],
    },
  ];
}
