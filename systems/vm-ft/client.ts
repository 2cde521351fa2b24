/** The clients of the guest, and the model against which their results are checked. */
import { linearizable, stringWorkload } from '../../framework/authoring/index.ts';
import type { ClientLoad, TextClerk, Workload } from '../../framework/authoring/index.ts';
import { ILLEGAL, type Model } from '../../porcupine-ts/index.ts';
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import type { Packet, Reply } from './guest.ts';

const RETRY_MS = 60;

/**
 * Creates a client that sends each request to all hosts, and retries until one replies. In the
 * paper, clients instead use one network address, which moves to whichever host is live.
 */
export function makeClient(env: Env, hosts: readonly string[]): Required<Omit<TextClerk, 'put'>> {
  let number = firstRequestNumber(env);
  let resolvePending: ((value: string) => void) | undefined;
  env.receive({
    reply(reply: Reply) {
      if (reply.number !== number) return;
      resolvePending?.(reply.value);
      resolvePending = undefined;
    },
  });
  const call = (request: Pick<Packet, 'key' | 'text'>): Promise<string> =>
    new Promise((resolve) => {
      const packet: Packet = { client: env.id, number: ++number, ...request };
      const send = (): void => {
        if (resolvePending !== resolve) return;
        for (const host of hosts) env.send(host, 'packet', packet);
        env.setTimer(RETRY_MS, send);
      };
      resolvePending = resolve;
      send();
    });
  return { get: (key) => call({ key }), append: (key, text) => call({ key, text }) };
}

interface Operation {
  readonly op: 'get' | 'append';
  readonly key: string;
  readonly value?: string;
}

/**
 * The sequential specification of one key. A reply has the form "TOKEN TEXT", where TEXT is the
 * key's string, and TOKEN is a random value that the guest picks when the key is first used. The
 * first reply may contain any token, and all later replies must contain the same one.
 */
const tokenModel: Model<{ token: string; text: string }, Operation, { value?: string }> = {
  name: 'texts with tokens',
  partitionKey: ({ key }) => key,
  init: () => ({ token: '', text: '' }),
  step({ token, text }, { value = '' }, output) {
    const next = text + value;
    if (output === undefined) return { token, text: next };
    if (typeof output.value !== 'string') return ILLEGAL;
    const end = output.value.indexOf(' ');
    const returned = output.value.slice(0, end);
    const isSame = (token === '' || token === returned) && output.value.slice(end + 1) === text;
    return isSame ? { token: returned, text: next } : ILLEGAL;
  },
  describeOperation: ({ op, key, value = '' }, output) =>
    `${op}(${key}${value === '' ? '' : `, ${value}`}) -> ${output?.value ?? '?'}`,
};

/**
 * A workload of reads and appends. It checks that they are linearizable, and that the random token
 * in a key's replies never changes. A changed token shows that the backup diverged.
 */
export const tokenWorkload: Workload<ClientLoad, TextClerk> = {
  ...stringWorkload(),
  checks: [linearizable(tokenModel)],
  hints: [
    {
      checks: ['the history is linearizable'],
      guarantee: 'a backup that goes live is consistent with every output of the primary',
      source: 'VMware FT §2.2, the Output Requirement',
      tests: [],
      questions: [
        "Before the backup goes live, does it replay up to the primary's last output?",
        'Can a primary that was only paused still write to the shared disk?',
      ],
    },
  ],
};
