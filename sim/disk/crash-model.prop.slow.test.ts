/**
 * Compares the disk with a model that lists every state that a crash may leave, and with the table
 * in the manual. Blocks have two bytes, so that the list is short. A dot stands for a zero.
 */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { diskProfiles, World, type Env } from '../index.ts';

const BLOCK = 2;
const PROFILES = ['lossy', 'torn', 'reordered', 'writeback'];
const SYNCED = 'ABC';

type Step =
  | readonly ['append' | 'write', string]
  | readonly ['overwrite', string, number]
  | readonly ['truncate', number]
  | readonly ['rename' | 'fsync' | 'failed fsync' | 'terminate' | 'crash'];

/** Runs the steps on a file `f` that holds {@link SYNCED}. Returns what each restart has found. */
async function simulate(profile: string, steps: readonly Step[], seed: number): Promise<string[]> {
  const world = new World(seed, { host: nodeHost(), guards: false });
  const found: string[] = [];
  const left = [...steps];
  const program = async ({ disk, incarnation }: Env): Promise<void> => {
    const textOf = (file: string): string =>
      Buffer.from(disk.read(file)!).toString().replaceAll('\0', '.');
    if (incarnation === 1) disk.save('f', Buffer.from(SYNCED));
    else
      found.push(
        disk
          .list()
          .map((file) => `${file}=${textOf(file)}`)
          .join(),
      );
    for (let step = left.shift(); step !== undefined; step = left.shift()) {
      const file = disk.list()[0]!;
      const fault = { id: `fault ${left.length}`, node: 'n' };
      const times = { atMs: Math.ceil(world.now()) + 1, untilMs: Math.ceil(world.now()) + 2 };
      if (step[0] === 'crash') return world.inject([{ ...fault, ...times, kind: 'crash' }]);
      if (step[0] === 'terminate')
        return world.inject([{ ...fault, ...times, kind: 'terminate', graceMs: 0 }]);
      if (step[0] === 'failed fsync')
        world.begin({ ...fault, kind: 'disk-error', ppm: 1_000_000, nth: 1 });
      if (step[0] === 'append' || step[0] === 'write') disk[step[0]](file, Buffer.from(step[1]));
      else if (step[0] === 'overwrite') disk.writeAt(file, step[2], Buffer.from(step[1]));
      else if (step[0] === 'truncate') disk.truncate(file, step[1]);
      else if (step[0] === 'rename') disk.rename(file, `${file}'`);
      else await disk.fsync(file).catch(() => {});
    }
  };
  world.addNode('n', program, {
    diskProfile: { ...diskProfiles.get(profile)!, blockBytes: BLOCK },
  });
  await world.run();
  expect(world.failure).toBeUndefined();
  return found;
}

/** A state that the file has passed through since its last fsync. */
interface Version {
  readonly name: string;
  readonly text: string;
  /** True for a state in the middle of a call. */
  readonly isPartial?: boolean;
}

function versionsAfter(versions: readonly Version[], step: Step): readonly Version[] {
  const { name, text } = versions.at(-1)!;
  const grown = (start: string, end: string): Version[] => [
    ...versions,
    ...Array.from(end, (_, n) => ({ name, text: end.slice(0, n), isPartial: true })).filter(
      (_, n) => n >= start.length && n % BLOCK === 0,
    ),
    { name, text: end },
  ];
  const sized = (length: number): string => text.slice(0, length).padEnd(length, '.');
  switch (step[0]) {
    case 'append':
      return grown(text, text + step[1]);
    case 'write':
      return grown('', step[1]);
    case 'overwrite':
      return [
        ...versions,
        { name, text: sized(step[2]) + step[1] + text.slice(step[2] + step[1].length) },
      ];
    case 'truncate':
      return [...versions, { name, text: sized(step[1]) }];
    case 'rename':
      return [...versions, { name: `${name}'`, text }];
    default:
      return step[0] === 'fsync' ? [{ name, text }] : versions;
  }
}

function isAllowed(profile: string, versions: readonly Version[], state: string): boolean {
  const [name, text = ''] = state.split('=');
  const isSame = (one: Version): boolean => one.name === name && one.text === text;
  if (profile === 'lossy') return isSame(versions[0]!);
  if (profile === 'torn') return versions.some(isSame);
  if (!versions.some((one) => one.name === name)) return false;
  if (profile === 'reordered') return versions.some((one) => !one.isPartial && one.text === text);
  // The length is that of one version. Each block comes from that version or an earlier one,
  // without the bytes that were truncated in between.
  return versions.some((last, end) => {
    const sources = versions.slice(0, end + 1).map((one, i, all) => {
      const kept = Math.min(...all.slice(i).map((later) => later.text.length));
      return one.text.slice(0, kept).padEnd(text.length, '.');
    });
    const blocks = text.match(new RegExp(`.{1,${BLOCK}}`, 'g')) ?? [];
    return (
      last.text.length === text.length &&
      blocks.every((block, i) => sources.some((source) => source.startsWith(block, i * BLOCK)))
    );
  });
}

const anyText = fc.stringMatching(/^[a-z]{1,5}$/);
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  fc.tuple(fc.constant('append'), anyText),
  fc.tuple(fc.constantFrom('append', 'write'), anyText),
  fc.tuple(fc.constant('overwrite'), anyText, fc.nat(5)),
  fc.tuple(fc.constant('truncate'), fc.nat(5)),
  fc.tuple(fc.constantFrom('rename', 'fsync', 'terminate')),
);

const APPENDS: readonly Step[] = [['append', 'de'], ['append', 'fgh'], ['crash']];

/** For each row of the manual's table, some steps and the states that show its behaviour. */
const EXAMPLES: Readonly<Record<string, readonly [readonly Step[], string]>> = {
  'All unsynced data is lost.': [APPENDS, 'f=ABC'],
  'Only the earlier appends survive.': [APPENDS, 'f=ABCde'],
  'An append is cut at a block boundary.': [APPENDS, 'f=ABCd'],
  'A file keeps its length, but has zeros instead of its data.': [APPENDS, 'f=ABC.....'],
  'Data follows a hole of zeros.': [[['append', 'de'], ['crash']], 'f=ABC.e'],
  'An overwrite in place is torn at a block boundary.': [
    [['overwrite', 'xyz', 0], ['crash']],
    'f=xyC',
  ],
  "A rename survives without the file's data.": [
    [['append', 'd'], ['rename'], ['crash']],
    "f'=ABC",
  ],
  'An unsynced rename is lost.': [[['rename'], ['crash']], 'f=ABC'],
  'A crash ends only the process, and the data stays unsynced.': [
    [['append', 'd'], ['crash'], ['crash']],
    'f=ABCd f=ABC',
  ],
  'A failed fsync leaves a hole.': [
    [['append', 'd'], ['failed fsync'], ['append', 'e'], ['fsync'], ['crash']],
    'f=ABC.e',
  ],
};

const manual = readFileSync(new URL('../../docs/faults.md', import.meta.url), 'utf8');
const rows = [...manual.matchAll(/^\| ([^|]+) \| ((?:(?:yes|no) \| ?){4})$/gm)];

describe.each(PROFILES)('the profile %s', (profile) => {
  test('leaves only states that the model allows, and terminate loses nothing', async () => {
    const anySteps = fc.array(anyStep, { minLength: 2, maxLength: 6 });
    await fc.assert(
      fc.property(anySteps, fc.nat(), async (steps, seed) => {
        const found = await simulate(profile, [...steps, ['crash'], ['crash']], seed);
        let versions: readonly Version[] = [{ name: 'f', text: SYNCED }];
        for (const step of steps) {
          versions = versionsAfter(versions, step);
          const { name, text } = versions.at(-1)!;
          if (step[0] === 'terminate') expect(found.shift()).toBe(`${name}=${text}`);
        }
        expect(found).toHaveLength(2);
        expect(found.filter((state) => !isAllowed(profile, versions, state))).toEqual([]);
      }),
    );
  });

  test('has exactly the behaviours that the manual lists', async () => {
    expect(rows.map(([, behaviour]) => behaviour)).toEqual(Object.keys(EXAMPLES));
    for (const [, behaviour, cells] of rows) {
      const [steps, states] = EXAMPLES[behaviour!]!;
      const isPromised = cells!.split(/\W+/)[PROFILES.indexOf(profile)] === 'yes';
      let occurs = false;
      for (let seed = 0; seed < (isPromised ? 500 : 30) && !occurs; seed++)
        occurs = (await simulate(profile, steps, seed)).join(' ') === states;
      expect([behaviour, occurs]).toEqual([behaviour, isPromised]);
    }
  });
});
