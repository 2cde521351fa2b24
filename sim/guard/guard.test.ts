import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World, type Program, type WorldOptions } from '../index.ts';

const immediate = setImmediate;
const realRandom = Math.random;

const TIMER = 'env.sleep or env.setTimer';
const RANDOM = 'env.random';
const CLOCK = 'env.now()';
const INSTEAD_OF_MACHINE = 'a constant or a parameter of the scenario';
const INSTEAD_OF_WEAK_REF = 'a strong reference that you let go of';
const INSTEAD_OF_LOCALE_COMPARE = 'a comparison of code units';
const INSTEAD_OF_LOCALE_FORMAT = 'String() or a format of your own';
const INSTEAD_OF_LOCAL_TIME = 'its form in UTC (getUTCHours, toISOString, Date.UTC)';

/** Forbidden host calls: the name in the error, the suggested alternative, and the call itself. */
const offences: [touched: string, instead: string, touch: () => unknown][] = [
  ['Math.random()', RANDOM, () => Math.random()],
  ['performance.now()', CLOCK, () => performance.now()],
  ['crypto.getRandomValues()', RANDOM, () => crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.randomUUID()', 'env.random.token()', () => crypto.randomUUID()],
  ['setTimeout()', TIMER, () => setTimeout(() => {}, 1)],
  ['setInterval()', TIMER, () => setInterval(() => {}, 1)],
  ['setImmediate()', TIMER, () => setImmediate(() => {})],
  ['fetch()', 'env.call', () => fetch('data:,')],
  ['MessageChannel()', 'env.channel', () => new MessageChannel()],
  ['process.nextTick()', 'env.spawn', () => process.nextTick(() => {})],
  ['process.hrtime()', CLOCK, () => process.hrtime()],
  ['process.hrtime.bigint()', CLOCK, () => process.hrtime.bigint()],
  ['Date.now()', CLOCK, () => Date.now()],
  ['new Date()', CLOCK, () => new Date()],
  ['Date()', CLOCK, () => Date()],
  ['WeakRef()', INSTEAD_OF_WEAK_REF, () => new WeakRef({})],
  ['FinalizationRegistry()', INSTEAD_OF_WEAK_REF, () => new FinalizationRegistry(() => {})],
  ['String.prototype.localeCompare()', INSTEAD_OF_LOCALE_COMPARE, () => 'a'.localeCompare('b')],
  ['Number.prototype.toLocaleString()', INSTEAD_OF_LOCALE_FORMAT, () => (1).toLocaleString()],
  ['Date.prototype.toLocaleString()', INSTEAD_OF_LOCALE_FORMAT, () => new Date(0).toLocaleString()],
  ['Intl.Collator()', INSTEAD_OF_LOCALE_COMPARE, () => new Intl.Collator()],
  ['Intl.DateTimeFormat()', INSTEAD_OF_LOCALE_FORMAT, () => new Intl.DateTimeFormat()],
  ['Intl.NumberFormat()', INSTEAD_OF_LOCALE_FORMAT, () => new Intl.NumberFormat()],
  ['Intl.PluralRules()', INSTEAD_OF_LOCALE_FORMAT, () => new Intl.PluralRules()],
  ['Intl.ListFormat()', INSTEAD_OF_LOCALE_FORMAT, () => new Intl.ListFormat()],
  ['Array.prototype.toLocaleString()', INSTEAD_OF_LOCALE_FORMAT, () => [1].toLocaleString()],
  ['BigInt.prototype.toLocaleString()', INSTEAD_OF_LOCALE_FORMAT, () => 1n.toLocaleString()],
  ['String.prototype.toLocaleUpperCase()', 'toUpperCase', () => 'i'.toLocaleUpperCase()],
  ['String.prototype.toLocaleLowerCase()', 'toLowerCase', () => 'I'.toLocaleLowerCase()],
  [
    'Date.prototype.toLocaleDateString()',
    INSTEAD_OF_LOCALE_FORMAT,
    () => new Date(0).toLocaleDateString(),
  ],
  [
    'Date.prototype.toLocaleTimeString()',
    INSTEAD_OF_LOCALE_FORMAT,
    () => new Date(0).toLocaleTimeString(),
  ],
  ['Date.prototype.getHours()', INSTEAD_OF_LOCAL_TIME, () => new Date(0).getHours()],
  [
    'Date.prototype.getTimezoneOffset()',
    INSTEAD_OF_LOCAL_TIME,
    () => new Date(0).getTimezoneOffset(),
  ],
  ['Date.prototype.toString()', INSTEAD_OF_LOCAL_TIME, () => String(new Date(0))],
  ['new Date(year, month)', INSTEAD_OF_LOCAL_TIME, () => new Date(2026, 1)],
  ['AbortSignal.timeout()', TIMER, () => AbortSignal.timeout(1)],
  ['process.uptime()', CLOCK, () => process.uptime()],
  ['process.cpuUsage()', CLOCK, () => process.cpuUsage()],
  ['process.threadCpuUsage()', CLOCK, () => process.threadCpuUsage()],
  ['process.resourceUsage()', CLOCK, () => process.resourceUsage()],
  ['process.memoryUsage()', INSTEAD_OF_MACHINE, () => process.memoryUsage()],
  ['performance.mark()', CLOCK, () => performance.mark('a')],
  ['Event.prototype.timeStamp', CLOCK, () => new Event('a').timeStamp],
  ['Navigator.prototype.language', INSTEAD_OF_MACHINE, () => navigator.language],
  ['sessionStorage', 'a variable or env.disk', () => sessionStorage.getItem('a')],
  ['Intl.DurationFormat()', INSTEAD_OF_LOCALE_FORMAT, () => new Intl.DurationFormat()],
  [
    'Temporal.Instant.prototype.toLocaleString()',
    INSTEAD_OF_LOCALE_FORMAT,
    () => new Temporal.Instant(0n).toLocaleString(),
  ],
];

/** Returns the current values of the guarded globals, and whether each is an own property. */
function globals(): unknown[] {
  const holders: [object, readonly string[]][] = [
    [Math, ['random']],
    [performance, ['now']],
    [crypto, ['getRandomValues', 'randomUUID']],
    [globalThis, ['setTimeout', 'setInterval', 'setImmediate', 'fetch', 'MessageChannel', 'Date']],
    [globalThis, ['WeakRef', 'FinalizationRegistry']],
    [process, ['nextTick', 'hrtime', 'uptime', 'cpuUsage']],
    [AbortSignal, ['timeout']],
    [process.hrtime, ['bigint']],
    [Date, ['now']],
    [globalThis, ['sessionStorage']],
    [navigator, ['language', 'hardwareConcurrency']],
    [String.prototype, ['localeCompare']],
    [Number.prototype, ['toLocaleString']],
    [Date.prototype, ['toLocaleString', 'getHours', 'toString']],
    [Intl, ['Collator', 'DateTimeFormat', 'NumberFormat', 'PluralRules']],
  ];
  return holders.flatMap(([holder, names]) =>
    names.flatMap((name) => [Reflect.get(holder, name) as unknown, Object.hasOwn(holder, name)]),
  );
}

const isSame = (now: unknown[], before: unknown[]): boolean =>
  now.length === before.length && now.every((value, i) => Object.is(value, before[i]));

function makeWorld(program: Program, options: Partial<WorldOptions> = {}): World {
  const world = new World(1, { host: nodeHost(), ...options });
  world.addNode('n', program);
  return world;
}

test('node code may test for features, and use events and files without real times', async () => {
  let seen: unknown[] = [];
  const world = makeWorld(() => {
    seen = [typeof sessionStorage, typeof navigator.userAgent, new File([], 'a').name];
    seen.push(new EventTarget().dispatchEvent(new Event('a')), String(new Temporal.Instant(0n)));
    seen.push(typeof sessionStorage.getItem, new File([], 'a', { lastModified: 5 }).lastModified);
  });
  await world.run();
  expect(seen).toEqual(['object', 'string', 'a', true, '1970-01-01T00:00:00Z', 'function', 5]);
});

test('node code may add a blob to a form under a file name', async () => {
  const form = new FormData();
  const world = makeWorld(() => form.append('upload', new Blob(['text']), 'a.txt'));
  await world.run();
  expect(world.failure).toBeUndefined();
  expect(form.get('upload')).toMatchObject({ name: 'a.txt', size: 4 });
});

describe('node code that uses a host global', () => {
  test.each(offences)(
    'fails with the name of the global and the line: %s',
    async (touched, instead, touch) => {
      const before = globals();
      let continued = false;
      const world = makeWorld(async (env) => {
        await env.sleep(2);
        touch();
        continued = true;
      });
      await world.run();
      expect(world.failure).toMatchObject({
        kind: 'crash',
        rule: 'leak',
        message:
          `node n#1 used ${touched} at 0.002000 s, which differs from run to run; ` +
          `use ${instead} instead`,
        node: 'n',
        incarnation: 1,
        timeUs: 2000,
      });
      expect(world.failure?.stack).toMatch(/guard\.test\.ts:\d+/);
      expect(continued).toBe(false);
      expect(isSame(globals(), before)).toBe(true);
    },
  );

  test.each(offences)('fails the run even if it catches the error: %s', async (_a, _b, touch) => {
    const world = makeWorld(() => {
      try {
        touch();
      } catch {
        // Swallow the error. The run must fail anyway.
      }
    });
    await world.run();
    expect(world.failure?.rule).toBe('leak');
  });

  test('runs normally if guards are off', async () => {
    const seen: unknown[] = [];
    const program: Program = () => void seen.push(typeof Math.random(), typeof Date.now());
    const world = makeWorld(program, { guards: false });
    await world.run();
    expect([world.failure, seen]).toEqual([undefined, ['number', 'number']]);
  });
});

describe('node code that uses Date', () => {
  test('may compute with explicit times', async () => {
    const seen: unknown[] = [];
    const world = makeWorld(() => {
      const date = new Date(0);
      seen.push(date.toISOString(), date instanceof Date, Date.UTC(2026, 0, 1));
      seen.push(Date.parse('1970-01-01T00:00:01Z'), new Date(2 ** 40).getTime());
      class Stamp extends Date {}
      seen.push(new Stamp(5).getTime());
    });
    await world.run();
    expect(world.failure).toBeUndefined();
    expect(seen).toEqual(['1970-01-01T00:00:00.000Z', true, 1767225600000, 1000, 2 ** 40, 5]);
  });
});

describe('printing', () => {
  test("is allowed even if the host's console uses clocks internally", async () => {
    const printed: unknown[] = [];
    const real = console.log;
    console.log = (...what: unknown[]) => void printed.push(...what, typeof Date.now());
    try {
      const before = globals();
      let isGuarded = false;
      const world = makeWorld(() => {
        const { log } = console;
        log('by a node');
        isGuarded = Math.random !== realRandom;
        immediate(() => log('by the host'));
      });
      await world.run();
      await new Promise((resolve) => immediate(resolve));
      expect([world.failure, isGuarded]).toEqual([undefined, true]);
      expect(printed).toEqual(['by a node', 'number', 'by the host', 'number']);
      expect(isSame(globals(), before)).toBe(true);
    } finally {
      console.log = real;
    }
  });

  test('works on the console and the streams of the host', async () => {
    const { Console } = await import('node:console');
    const { Writable } = await import('node:stream');
    const lines: string[] = [];
    const stream = new Writable({
      write(chunk, _encoding, done) {
        lines.push(String(chunk));
        done();
      },
    });
    const [real, { log }] = [console.log, new Console(stream)];
    console.log = log;
    try {
      const world = makeWorld((env) => {
        for (let i = 0; i < 3; i++) console.log('at', env.now(), { i });
      });
      await world.run();
      expect(world.failure).toBeUndefined();
      expect(lines).toEqual([0, 1, 2].map((i) => `at 0 { i: ${i} }\n`));
    } finally {
      console.log = real;
    }
  });
});

describe('the globals', () => {
  test('are restored while the step loop yields, and after the run', async () => {
    const before = globals();
    const duringYields: boolean[] = [];
    const host = nodeHost();
    const world = new World(1, {
      host: {
        ...host,
        yield: (next) =>
          host.yield(() => {
            duringYields.push(isSame(globals(), before));
            next();
          }),
      },
    });
    let isGuarded = false;
    world.addNode('n', async (env) => {
      isGuarded = Math.random !== realRandom;
      for (let i = 0; i < 20_000; i++) await env.sleep(1);
    });
    await world.run();
    expect(isGuarded).toBe(true);
    expect(duringYields.length).toBeGreaterThan(2);
    expect(duringYields.every(Boolean)).toBe(true);
    expect(isSame(globals(), before)).toBe(true);
  });

  test('are restored after an error in the simulator itself', async () => {
    const before = globals();
    const world = makeWorld(() => {});
    world.kernel.schedule('action', undefined, 5, () => {
      throw new Error('an error of the world');
    });
    await expect(world.run()).rejects.toThrow('an error of the world');
    expect(isSame(globals(), before)).toBe(true);
  });

  test('remain usable by host code during a run', async () => {
    const world = makeWorld(async (env) => {
      for (let i = 0; i < 30_000; i++) await env.sleep(1);
    });
    let turns = 0;
    let isOver = false;
    const turn = (): void => {
      turns++;
      if (Number.isNaN(Date.now() + Math.random() + new Date().getTime())) turns = -1;
      if (!isOver) immediate(turn);
    };
    immediate(turn);
    await world.run();
    isOver = true;
    expect(turns).toBeGreaterThan(2);
    expect(world.failure).toBeUndefined();
  });
});
