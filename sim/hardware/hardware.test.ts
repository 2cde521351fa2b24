/** Tests how the hardware model delays and serialises a node's work. */
import { describe, expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import {
  bulk,
  diskProfiles,
  World,
  type Env,
  type FaultAction,
  type HardwareProfile,
} from '../index.ts';
import { transferUs } from './service-queue.ts';

/**
 * A hardware profile with round numbers. Running node code takes no CPU time, the disk and network
 * card move 10 bytes per ms, and a disk access takes 1 ms.
 */
const tiny: HardwareProfile = {
  name: 'tiny',
  description: 'small enough to count on fingers',
  cores: 1,
  stepUs: 0,
  diskBytesPerMs: 10,
  diskAccessUs: 1000,
  nicOutBytesPerMs: 10,
  nicInBytesPerMs: 10,
};

type Log = (what: string) => void;
type Programs = Readonly<Record<string, (env: Env, log: Log) => void | Promise<void>>>;

interface Setting {
  readonly hardware?: HardwareProfile;
  readonly only?: readonly string[];
  readonly faults?: readonly FaultAction[];
  readonly profile?: string;
  readonly disk?: string;
}

/** Runs nodes, and returns the lines that they logged with timestamps. */
async function runAndLog(programs: Programs, setting: Setting = {}): Promise<string[]> {
  const { hardware = tiny, faults = [], profile = 'steady', disk = 'perfect', only } = setting;
  const plan = { profile, faults, disk };
  const world = new World('hardware', { host: nodeHost(), plan, isStrict: true });
  const logged: string[] = [];
  for (const [id, program] of Object.entries(programs)) {
    const own = only?.includes(id) === false ? {} : { hardware };
    world.addNode(
      id,
      (env) => program(env, (what) => void logged.push(`${what} ${world.now()}`)),
      own,
    );
  }
  await world.run({ untilMs: 10_000 });
  expect(world.failure).toBeUndefined();
  return logged;
}

const crash: FaultAction = { id: 'c', kind: 'crash', node: 'n', atMs: 5, untilMs: 7 };
const pause: FaultAction = { id: 'p', kind: 'pause', node: 'n', atMs: 5, untilMs: 50 };
const times = (text: string, n: number): string => text.repeat(n);

describe('the CPU', () => {
  const four = (env: Env, log: Log): void => {
    for (const i of [1, 2, 3, 4]) env.work(10, () => log(`${i}`));
  };

  test('runs queued work in order, one job per core', async () => {
    expect(await runAndLog({ n: four })).toEqual(['1 10', '2 20', '3 30', '4 40']);
    const two = { hardware: { ...tiny, cores: 2 } };
    expect(await runAndLog({ n: four }, two)).toEqual(['1 10', '2 10', '3 20', '4 20']);
  });

  test('has unlimited cores if it is ideal, but work still takes its time', async () => {
    const logged = await runAndLog({ n: four }, { only: [] });
    expect(logged).toEqual(['1 10', '2 10', '3 10', '4 10']);
  });

  test('delays steps and their messages while all cores are busy', async () => {
    const programs: Programs = {
      n(env, log) {
        env.receive({ m: () => (log('taken'), env.send('o', 'm', 1)) });
        env.work(10, () => log('done'));
      },
      o(env, log) {
        env.receive({ m: () => log('answered') });
        env.setTimer(2, () => env.send('n', 'm', 1));
      },
    };
    const setting = { hardware: { ...tiny, stepUs: 1000 }, only: ['n'] };
    // The only core is busy for 11 ms (a 1 ms step and 10 ms of work), and then runs the work's
    // callback for 1 ms. Node n can only handle the message after that, at 12 ms.
    const logged = ['done 11', 'taken 12', 'answered 13.7'];
    expect(await runAndLog(programs, setting)).toEqual(logged);
    const two = { ...setting, hardware: { ...setting.hardware, cores: 2 } };
    expect(await runAndLog(programs, two)).toEqual(['taken 2.7', 'answered 4.4', 'done 11']);
  });

  test('starts work after the steps that were queued before it was requested', async () => {
    const program = (env: Env, log: Log): void => {
      env.setTimer(1, () => env.work(10, () => log('first work')));
      env.setTimer(2, () => env.work(10, () => log('second work')));
      for (const i of [3, 4]) env.setTimer(i, () => log(`step ${i}`));
    };
    expect(await runAndLog({ n: program })).toEqual([
      ...['first work 11', 'step 3 11', 'step 4 11', 'second work 21'],
    ]);
  });

  test('keeps working while its node is paused, and the node is notified later', async () => {
    const program = (env: Env, log: Log): void => {
      env.work(10, () => log('a'));
      env.work(30, () => env.work(20, () => log('b')));
      env.setTimer(1, () => env.work(5, () => log('c')));
    };
    // The first two pieces of work (10 and 30 ms) keep the core busy until 40 ms, which delays the
    // timer that requests work c. Work b (20 ms) therefore runs before work c (5 ms).
    expect(await runAndLog({ n: program })).toEqual(['a 10', 'b 60', 'c 65']);
    // With a pause until 50 ms, the CPU still finishes its queued work at 40 ms. The callbacks only
    // run when the pause ends, and request work c before work b.
    expect(await runAndLog({ n: program }, { faults: [pause] })).toEqual(['a 50', 'c 55', 'b 75']);
  });

  test('starts work that is queued behind blocked steps during a pause', async () => {
    const program = (env: Env, log: Log): void => {
      env.setTimer(1, () => {});
      env.setTimer(2, () => env.work(3, () => log('work')));
      env.setTimer(3, () => log('step'));
    };
    // Each step takes 5 ms, so the three timers run at 6, 11 and 16 ms. The work that the second
    // timer requests waits until the third timer has finished.
    const setting = { hardware: { ...tiny, stepUs: 5000 } };
    expect(await runAndLog({ n: program }, setting)).toEqual(['step 16', 'work 24']);
    const faults: FaultAction[] = [{ ...pause, atMs: 12 }];
    expect(await runAndLog({ n: program }, { ...setting, faults })).toEqual(['step 50', 'work 55']);
  });

  test('discards its queued work when its node crashes', async () => {
    const program = (env: Env, log: Log): void => {
      env.work(10, () => log(`life ${env.incarnation}`));
    };
    expect(await runAndLog({ n: program }, { faults: [crash] })).toEqual(['life 2 17']);
  });

  test('is not affected by a clock that runs at half speed', async () => {
    const program = (env: Env, log: Log): void => env.work(10, () => log('done'));
    const faults: FaultAction[] = [
      { id: 'f', kind: 'clock', atMs: 0, node: 'n', driftPpm: -500_000 },
    ];
    expect(await runAndLog({ n: program }, { faults })).toEqual(['done 10']);
  });
});

describe('a save', () => {
  const saving: Programs = {
    n(env, log) {
      env.receive({ m: () => log('taken') });
      env.setTimer(1, () => {
        env.send('o', 'm', 'before');
        env.disk.save('f', times('x', 40));
        log(`clock ${env.now()}, true time`);
        env.send('o', 'm', 'after');
        env.setTimer(1, () => log('timer'));
        env.spawn('task', () => log('task'));
      });
    },
    o(env, log) {
      env.receive({ m: (what: string) => log(what) });
      env.setTimer(2, () => env.send('n', 'm', 1));
    },
  };

  test('blocks its step until it is written, delaying the rest of the step', async () => {
    const hardware = { ...tiny, nicOutBytesPerMs: 1000, nicInBytesPerMs: 1000 };
    expect(await runAndLog(saving, { hardware, only: ['n'] })).toEqual([
      ...['clock 6, true time 1', 'before 1.508', 'taken 6', 'task 6', 'after 6.507', 'timer 7'],
    ]);
  });

  test('also blocks async code, and two saves in one step run in sequence', async () => {
    const program = async (env: Env, log: Log): Promise<void> => {
      await env.sleep(1);
      env.disk.save('f', times('x', 40));
      env.disk.save('g', times('x', 40));
      await env.sleep(1);
      log('slept');
    };
    expect(await runAndLog({ n: program })).toEqual(['slept 12']);
  });

  test('lets the CPU continue with other work', async () => {
    const program = (env: Env, log: Log): void => {
      env.work(3, () => log('a'));
      env.work(4, () => log('b'));
      env.disk.save('f', times('x', 90));
    };
    // The two pieces of work finish at 3 and 7 ms, but their callbacks wait until the save ends at
    // 10 ms.
    expect(await runAndLog({ n: program })).toEqual(['a 10', 'b 10']);
  });

  test('lets work overtake blocked steps', async () => {
    const program = (env: Env, log: Log): void => {
      env.work(5, () => log('first'));
      env.setTimer(1, () => env.work(2, () => log('work')));
      env.setTimer(2, () => env.disk.save('f', times('x', 90)));
      env.setTimer(3, () => log('step'));
    };
    // The last timer was queued before the 2 ms of work, but the save blocks the timer until 15 ms.
    // The work runs during the save instead of waiting behind the timer.
    expect(await runAndLog({ n: program })).toEqual(['first 5', 'step 15', 'work 15']);
  });
});

describe('faults during a save', () => {
  const saves = (env: Env, log: Log): void => {
    env.receive({ m: () => log('taken') });
    // This save takes 20 ms: 19 ms to transfer the bytes, and 1 ms for the disk access.
    env.disk.save('f', times('x', 190));
    log('saved');
  };
  const knocks = (env: Env): void => void env.setTimer(6, () => env.send('n', 'm', 1));

  test('a pause that ends first does not cut the save short', async () => {
    const faults = [{ ...pause, untilMs: 10 }];
    const logged = await runAndLog({ n: saves, o: knocks }, { only: ['n'], faults });
    expect(logged).toEqual(['saved 0', 'taken 20']);
  });

  test('work that cannot start before the save ends stays behind earlier steps', async () => {
    const faults = [{ ...pause, atMs: 0.1, untilMs: 10 }];
    const programs: Programs = {
      n(env, log) {
        env.receive({
          m: (i: number) => {
            if (i === 2) return log('second');
            for (const piece of 'abc') env.work(15, () => log(piece));
            return env.disk.save('f', times('x', 190));
          },
        });
      },
      o: (env) => [1, 2].forEach((i) => env.send('n', 'm', i)),
    };
    // Work a and b start before the save ends at 30 ms. Work c waits behind the handler for the
    // second message. Work a finishes at 25 ms, but its callback is queued behind all of these.
    const logged = await runAndLog(programs, { only: ['n'], faults });
    expect(logged).toEqual(['b 40', 'second 40', 'c 55', 'a 55']);
  });

  test('a slow fault also applies with a hardware model, and leaves the CPU free', async () => {
    const slow: FaultAction = { id: 's', kind: 'slow', node: 'n', stepMs: [5, 5], atMs: 0 };
    const program = (env: Env, log: Log): void => {
      for (const i of [1, 2, 3]) env.setTimer(1, () => log(`${i}`));
    };
    expect(await runAndLog({ n: program }, { faults: [slow] })).toEqual(['1 5', '2 10', '3 15']);
  });
});

describe('the disk', () => {
  test('writes a renamed file under its new name, and nothing under the old one', async () => {
    const logged = await runAndLog({
      n: async ({ disk }, log) => {
        disk.write('a', times('x', 90));
        disk.rename('a', 'b');
        await disk.fsync('a');
        log('a');
        await disk.fsync('b');
        log('b');
      },
    });
    expect(logged).toEqual(['a 1.001', 'b 11.002']);
  });

  test('discards the unsynced bytes of a crashed node, but not those of other nodes', async () => {
    const shared = { disk: 'shared', hardware: tiny };
    const world = new World('forget', { host: nodeHost(), plan: { disk: 'lossy' } });
    const took: number[] = [];
    world.addNode('n', ({ disk }) => disk.write('of n', times('x', 500)), shared);
    const other = async (env: Env): Promise<void> => {
      env.disk.write('of o', times('x', 190));
      await env.sleep(5);
      world.crash('n');
      for (const file of ['of o', 'of n']) {
        const from = world.now();
        await env.disk.fsync(file);
        took.push(Math.floor(world.now() - from));
      }
    };
    world.addNode('o', other, { ...shared, diskProfile: diskProfiles.get('lossy')! });
    await world.run();
    expect(world.failure).toBeUndefined();
    // The fsync of o's file takes 20 ms to write the bytes. The crash discarded n's bytes, so the
    // second fsync only takes a 1 ms access. The disk profile adds up to 2 ms to each.
    expect(took[0]).toBeGreaterThanOrEqual(20);
    expect(took[1]).toBeLessThan(4);
  });

  test("writes only a file's new bytes on each fsync, after earlier requests", async () => {
    const program = (env: Env, log: Log): void => {
      const sync = (file: string): void => env.disk.flush(file, () => log(file));
      env.disk.write('a', times('x', 20));
      env.disk.append('a', times('x', 10));
      env.disk.write('b', times('x', 900));
      env.disk.write('b', times('x', 50));
      env.disk.write('c', times('x', 30));
      env.disk.rename('c', 'd');
      sync('a');
      sync('b');
      sync('d');
      sync('a');
      env.disk.move(70, () => log('moved'));
    };
    // Each request takes a 1 ms access plus 1 ms per 10 new bytes, so the five requests take 4, 6,
    // 4, 1 and 8 ms. The `perfect` disk profile adds 1 µs to each fsync.
    const logged = ['a 4.001', 'b 10.001', 'd 14.001', 'a 15.001', 'moved 23'];
    expect(await runAndLog({ n: program })).toEqual(logged);
    expect(await runAndLog({ n: program }, { only: [] })).toEqual([
      ...['moved 0', 'a 0.001', 'b 0.001', 'd 0.001', 'a 0.001'],
    ]);
  });

  test('completes queued requests after a crash, and discards unsynced bytes', async () => {
    const program = (env: Env, log: Log): void => {
      if (env.incarnation === 1) {
        env.disk.move(190, () => log('never'));
        env.disk.write('f', times('x', 50));
      } else env.disk.flush('f', () => log('life 2'));
    };
    expect(await runAndLog({ n: program }, { faults: [crash] })).toEqual(['life 2 21.001']);
  });

  test("adds the profile's fsync time, which does not block other requests", async () => {
    const program = async (env: Env, log: Log): Promise<void> => {
      await Promise.all([0, 1].map((i) => env.disk.fsync(`${i}`).then(() => log(''))));
    };
    const ideal = await runAndLog({ n: program }, { disk: 'lossy', only: [] });
    const real = await runAndLog({ n: program }, { disk: 'lossy' });
    const sum = (all: readonly string[]): number => all.reduce((s, at) => s + Number(at), 0);
    // Both runs draw the same random fsync times, so they differ only by the disk accesses: the
    // first fsync ends 1 ms later, and the second 2 ms later.
    expect(sum(real) - sum(ideal)).toBeCloseTo(1 + 2, 6);
  });
});

test.each([
  [0, 1000, 0],
  [1, 1000, 1],
  [1, 500_000, 1],
  [1001, 1_000_000, 2],
  [1500, 1000, 1500],
])('%i bytes at %i per ms take %i µs, rounded up', (bytes, perMs, us) => {
  expect(transferUs(bytes, perMs)).toBe(us);
});

describe('the network card', () => {
  /** Returns a string whose encoded size is `bytes`. */
  const text = (bytes: number): string => times('x', bytes - 2);
  const receive = (env: Env, log: Log): void => env.receive({ m: (m: string) => log(m.slice(-1)) });
  const sender =
    (...messages: string[]) =>
    (env: Env): void => {
      for (const message of messages) env.send('o', 'm', message);
    };

  test('sends one message after the other, at its rate', async () => {
    const programs = { n: sender(`${text(9)}a`, `${text(19)}b`, `${text(29)}c`), o: receive };
    expect(await runAndLog(programs, { only: ['n'] })).toEqual(['a 1.5', 'b 3.5', 'c 6.5']);
  });

  test('receives while the sender transmits, so the transfer time counts once', async () => {
    const programs = { n: sender(`${text(9)}a`, `${text(19)}b`), o: receive };
    expect(await runAndLog(programs)).toEqual(['a 1.5', 'b 3.5']);
    const slow = { ...tiny, nicInBytesPerMs: 5 };
    // The first byte arrives at 0.5 ms, followed by five bytes per ms.
    expect(await runAndLog(programs, { hardware: slow })).toEqual(['a 2.5', 'b 6.5']);
  });

  test('shares its incoming rate among several senders', async () => {
    const one = sender(`${text(99)}a`);
    const logged = await runAndLog({ n: one, p: one, q: one, o: receive });
    expect(logged).toEqual(['a 10.5', 'a 20.5', 'a 30.5']);
  });

  test('drops unsent messages in a crash, and keeps sending during a pause', async () => {
    const send = sender(`${text(39)}a`, `${text(39)}b`);
    const once = (env: Env): void => (env.incarnation === 1 ? send(env) : undefined);
    const programs = { n: once, o: receive };
    expect(await runAndLog(programs, { only: ['n'] })).toEqual(['a 4.5', 'b 8.5']);
    expect(await runAndLog(programs, { only: ['n'], faults: [crash] })).toEqual(['a 4.5']);
    expect(await runAndLog(programs, { only: ['n'], faults: [pause] })).toEqual(['a 4.5', 'b 8.5']);
  });

  test('drops messages that are not fully received when its node crashes', async () => {
    const send = sender(`${text(39)}a`, `${text(39)}b`, `${text(39)}c`);
    const faults = [{ ...crash, node: 'o', untilMs: 5.5 }];
    const programs = { n: send, o: receive };
    // The messages reach the card at 0.5 ms and are received at 4.5, 8.5 and 12.5 ms.
    expect(await runAndLog(programs, { only: ['o'] })).toEqual(['a 4.5', 'b 8.5', 'c 12.5']);
    expect(await runAndLog(programs, { only: ['o'], faults })).toEqual(['a 4.5']);
  });

  test('is bypassed by messages that a node sends to itself', async () => {
    const program = (env: Env, log: Log): void => {
      receive(env, log);
      env.send('n', 'm', `${text(999)}a`);
    };
    expect(await runAndLog({ n: program })).toEqual(['a 0.5']);
  });

  test('queues requests and replies, and a timeout starts when the call is made', async () => {
    const programs: Programs = {
      o: (env) => env.serve({ get: (n: number) => bulk(n, 10 * n - 2) }),
      async n(env, log) {
        env.disk.save('f', times('x', 20));
        const options = { timeoutMs: 6, bytes: 8 };
        for (const n of [2, 4]) {
          log(String(await env.call('o', 'get', n, options)));
        }
      },
    };
    // The first call returns at 7 ms: 3 ms for the save, 1 ms to send the request, 2 ms to send the
    // reply, and 0.5 ms of latency each way. The second call needs 6 ms, so it times out.
    for (const profile of ['steady', 'lab-steady']) {
      expect(await runAndLog(programs, { profile })).toEqual(['2 7', 'undefined 13']);
    }
  });
});

describe('a machine with a limp fault', () => {
  const busy: Programs = {
    n(env, log) {
      env.setTimer(1, () => {
        env.work(1, () => log('worked'));
        env.disk.move(10, () => log('moved'));
        env.send('o', 'm', times('x', 8));
      });
    },
    o: (env, log) => env.receive({ m: () => log('came') }),
  };
  const limp: FaultAction = { id: 'l', kind: 'limp', node: 'n', factor: 30, atMs: 0 };
  /** A profile with four cores, so that node code never waits for a free core. */
  const four = { ...tiny, cores: 4 };
  const sooner = (logged: readonly string[]): string[] => logged.toSorted();

  test('takes thirty times as long in all parts or the selected ones', async () => {
    const only = ['n'];
    const run = async (...faults: FaultAction[]): Promise<string[]> =>
      sooner(await runAndLog(busy, { only, faults, hardware: four }));
    expect(await run()).toEqual(['came 2.5', 'moved 3', 'worked 2']);
    expect(await run(limp)).toEqual(['came 31.5', 'moved 61', 'worked 31']);
    expect(await run({ ...limp, of: ['disk'] })).toEqual(['came 2.5', 'moved 61', 'worked 2']);
    expect(await run({ ...limp, of: ['cpu', 'nic'] })).toEqual([
      'came 31.5',
      'moved 3',
      'worked 31',
    ]);
  });

  test('is slowed by the product of all active factors', async () => {
    const twice: FaultAction = { ...limp, id: 'm', factor: 2, of: ['cpu'], untilMs: 50 };
    const faults: FaultAction[] = [{ ...limp, factor: 3, untilMs: 90 }, twice];
    const program = (env: Env, log: Log): void => {
      for (const at of [10, 60, 100]) {
        env.setTimer(at, () => {
          env.work(1, () => log('worked'));
          env.disk.move(0, () => log('moved'));
        });
      }
    };
    expect(await runAndLog({ n: program }, { faults, hardware: four })).toEqual([
      ...['moved 13', 'worked 16', 'worked 63', 'moved 63', 'worked 101', 'moved 101'],
    ]);
  });

  test('keeps the factors of the remaining faults, whichever ends first', async () => {
    const limp = { kind: 'limp', node: 'n', of: ['cpu'] } as const;
    const faults: FaultAction[] = [
      { ...limp, id: 'l', atMs: 0, untilMs: 20, factor: 7 },
      { ...limp, id: 'm', atMs: 5, untilMs: 100, factor: 3 },
    ];
    const program = (env: Env, log: Log): void => {
      for (const at of [1, 30, 120]) env.setTimer(at, () => env.work(1, () => log('')));
    };
    expect(await runAndLog({ n: program }, { faults })).toEqual([' 8', ' 33', ' 121']);
  });

  test('is never slowed by more than a factor of one million', async () => {
    const limp = { kind: 'limp', node: 'n', of: ['cpu'], atMs: 0, factor: 1000 } as const;
    const faults: FaultAction[] = [1, 2, 3, 4, 5].map((i) => ({ ...limp, id: `l${i}` }));
    const program = (env: Env, log: Log): void => env.work(0.005, () => log(''));
    expect(await runAndLog({ n: program }, { faults })).toEqual([' 5000']);
  });

  test('stays slow after a restart, including its steps', async () => {
    const program = (env: Env, log: Log): void => env.work(0, () => log(`life ${env.incarnation}`));
    const setting = { hardware: { ...tiny, stepUs: 100 }, faults: [limp, crash] };
    expect(await runAndLog({ n: program }, setting)).toEqual(['life 1 3', 'life 2 10']);
  });

  test('is unaffected on ideal hardware, and the fault is reported as idle', async () => {
    const world = new World('ideal', { host: nodeHost(), plan: { faults: [limp] } });
    world.addNode('n', (env) => env.compute(3));
    await world.run();
    expect([world.now(), world.idleFaults]).toEqual([3, ['l']]);
  });
});
