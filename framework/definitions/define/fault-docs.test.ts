/** Checks the table of faults in docs/faults.md against the code. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { clockProfiles, diskProfiles, faultKinds, hardwareProfiles } from '../../../sim/index.ts';
import { faultAction } from '../files/fault-file.ts';
import { parseFaults } from '../files/plan-file.ts';

const root = path.join(import.meta.dirname, '../../..');
const text = readFileSync(path.join(root, 'docs/faults.md'), 'utf8');
const section = (title: string): string =>
  text.split(`\n## ${title}\n`)[1]?.split('\n## ')[0] ?? '';

/** The rows of the table in a section, cell by cell. */
const rowsOf = (title: string): string[][] =>
  section(title)
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) => line.split('|').map((cell) => cell.trim()))
    .map((cells) => cells.slice(1, -1));
const bare = (cell: string | undefined): string => (cell ?? '').replaceAll('`', '');

describe('docs/faults.md', () => {
  const kinds = rowsOf('Kinds');

  test('has every kind once', () => {
    expect(kinds.map(([kind]) => bare(kind)).toSorted()).toEqual([...faultKinds].toSorted());
  });

  test('gives valid example fields and a source file for every kind', () => {
    const [, file = ''] = /```json\n([^]*?)```/.exec(section('Kinds')) ?? [];
    expect(parseFaults(file, 'docs/faults.md')).toHaveLength(1);
    const entries = kinds.map(
      ([kind, , fields]) => `{"id": "${bare(kind)}", "kind": "${bare(kind)}", ${bare(fields)}}`,
    );
    const inTime = entries.map((entry) => entry.replace('{', '{"atMs": 100, "untilMs": 900, '));
    expect(parseFaults(`[${inTime.join()}]`, 'docs/faults.md')).toHaveLength(kinds.length);
  });

  test('shows valid fault targets', () => {
    const targets = section('Targets')
      .split('\n')
      .filter((line) => line.startsWith('| a '));
    expect(targets).toHaveLength(4);
    for (const line of targets) {
      const target: unknown = JSON.parse(bare(line.split('|').at(-2)?.trim()));
      expect(faultAction.safeParse({ id: 'p', kind: 'pause', atMs: 0, node: target }).success).toBe(
        true,
      );
    }
  });
});

describe('what `list --profiles` prints', () => {
  test('describes the speeds of hardware profiles', () => {
    for (const profile of hardwareProfiles.values()) {
      const { name, description, cores, stepUs, diskBytesPerMs, diskAccessUs } = profile;
      if (name === 'ideal') continue;
      expect(profile.nicInBytesPerMs).toBe(profile.nicOutBytesPerMs);
      const network = `${profile.nicInBytesPerMs / 125_000} Gbit/s each way`;
      expect(description).toMatch(
        new RegExp(`^${cores} .*cores, ${stepUs} µs per step; .*${network}$`),
      );
      expect(description).toContain(`${diskBytesPerMs / 1000} MB/s, ${diskAccessUs / 1000} ms per`);
    }
  });

  test('lists only disk profiles that have a test', () => {
    const tests = readFileSync(path.join(root, 'sim/disk/disk.slow.test.ts'), 'utf8');
    for (const name of diskProfiles.keys()) expect(tests).toContain(`test('${name}: `);
  });

  test('gives the numbers of clock profiles', () => {
    for (const { description, driftPpm, syncEveryMs, boundUs } of clockProfiles.values()) {
      if (driftPpm === 0) continue;
      for (const figure of [`${driftPpm} ppm`, `${syncEveryMs / 1000} s`, `${boundUs / 1000} ms`]) {
        expect(description).toContain(figure);
      }
    }
  });
});
