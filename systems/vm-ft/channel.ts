/** Checks the logging channel from outside, without relying on the hosts' events or formats. */
import {
  expectBoundedGrowth,
  type Hint,
  randomText,
  type Tester,
  Traffic,
} from '../../framework/authoring/index.ts';
import { makeClient } from './client.ts';
import type { HostParams, HostScenario } from './scenarios.ts';

const OUTPUT_RULE = 'no reply leaves while the backup cannot acknowledge the log';
const SMALL_LOG = 'the log carries inputs, and not the state of the guest';
const NO_CHECKPOINTS = "the shared disk holds the guest's blocks, and not its memory";

const PAIR = ['h0', 'h1'];
const REQUESTS = 10;

type HostTester = Tester<HostParams, unknown>;

/** Appends texts through a new client, and waits until it has finished. */
function append(t: HostTester, id: string, key: string, texts: readonly string[]): Promise<void> {
  t.addClient(id, async (env) => {
    const client = makeClient(env, PAIR);
    for (const text of texts) await client.append(key, text);
  });
  return t.expectDone('the run finishes', t.params.convergeMs, t.clientsDone(), () => {
    return `${id} got no reply, although both hosts are running`;
  });
}

/**
 * Holds the messages between the hosts, in one direction, for half of the failure timeout. Neither
 * host may give up on the other that soon, so a reply to a new request breaks the Output Rule.
 */
async function expectOutputHeld(t: HostTester, from: string, to: string): Promise<void> {
  const id = `held from ${from}`;
  const traffic = new Traffic(t, { from: PAIR, to: id, type: 'reply' });
  t.inject({ id, kind: 'clog', from, to });
  const done = append(t, id, id, ['text']);
  await t.sleep(t.params.timeoutMs / 2);
  const [reply] = traffic.messages();
  t.expect(OUTPUT_RULE, reply === undefined, () => ({
    kind: 'a reply left too early',
    message: `${reply?.from} replied to a new request while messages to ${to} were held`,
  }));
  t.heal(id);
  await done;
}

/** Checks that the cost of a few short appends is independent of the guest's size. */
function expectSmallLog(t: HostTester): Promise<void> {
  const random = t.world.streams.stream('filler');
  return expectBoundedGrowth(t, SMALL_LOG, {
    size: "the length of a text in the guest's memory",
    sizes: [10, 50_000],
    // One copy of the guest exceeds these limits.
    costs: {
      log: {
        name: `the bytes between the hosts for ${REQUESTS} short appends`,
        kind: 'the log is as large as the guest',
        maxSlope: 0.5,
      },
      disk: {
        name: `the bytes written to the disk for ${REQUESTS} short appends`,
        check: NO_CHECKPOINTS,
        kind: 'the guest is saved to the disk',
        maxSlope: 0.5,
      },
    },
    async measure(length) {
      await append(t, `filler ${length}`, 'large', [randomText(random, length), 'y']);
      await t.sleep(t.params.timeoutMs);
      const traffic = new Traffic(t, { from: PAIR, to: PAIR });
      let disk = 0;
      const stop = t.world.disk('h0').overlay({
        flushes: (ops) => ops.forEach(({ content }) => (disk += content.length)),
      });
      await append(t, `writer ${length}`, 'small', Array<string>(REQUESTS).fill('z'));
      stop();
      return { log: traffic.bytes(), disk };
    },
  });
}

export const heldLog: HostScenario = {
  name: 'vm-ft/held-log',
  allow: ['no-result'],
  description: 'the logging channel stalls, so outputs must wait; the log must also stay small',
  defaults: { hosts: 2, timeoutMs: 200 },
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t) {
    await t.sleep(t.world.streams.stream('start').between(10, 100));
    await expectOutputHeld(t, 'h0', 'h1');
    await t.sleep(t.params.timeoutMs);
    await expectOutputHeld(t, 'h1', 'h0');
    await expectSmallLog(t);
  },
};

export const channelHint: Hint = {
  checks: [OUTPUT_RULE, SMALL_LOG, NO_CHECKPOINTS],
  isEssential: true,
  guarantee:
    'a backup replays a log of inputs, and each output waits until the backup has that log',
  source: 'VMware FT §2.1, §2.2',
  tests: [],
  questions: [
    'Does a second host run the guest, or does the primary save the guest to the disk?',
    'Which log entry must the backup acknowledge before an output is released?',
    'Do you send a copy of the guest at any time other than when a new backup starts?',
  ],
};
