/**
 * The workload: websites log certificates and present them to browsers. A client's plan may also
 * contain instructions that make the log lie.
 */
import { z } from 'zod';
import {
  type Check,
  type ClientLoad,
  drawClients,
  fleet,
  loadOfClient,
  type SystemParams,
  type Workload,
  workFields,
  remainingIntents,
  withSameValue,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Certificate, Sct } from './contract.ts';
import { FORGED_KEY, LIES, SPECIAL_LIES } from './lying-log.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';

export type CtParams = SystemParams<
  Readonly<Record<'browsers' | 'mergeMs' | 'gossipMs' | 'skewMs', number>>,
  ClientLoad
>;

/** Calls a node until it replies. */
export type Call = <Reply>(node: string, method: string, request: object) => Promise<Reply>;

export function makeCaller(env: Env): Call {
  return async <Reply>(node: string, method: string, request: object): Promise<Reply> => {
    for (;;) {
      const reply = await env.call(node, method, request, { timeoutMs: 300, backsOff: true });
      if (reply !== undefined) return reply as Reply;
      await env.sleep(20);
    }
  };
}

/**
 * The ways in which a website presents a certificate to a browser.
 * - `issue`: logs a genuine certificate, and presents it with its signed certificate timestamp
 *   (SCT).
 * - `forge`: does the same with a forged certificate.
 * - `unlogged`: presents a certificate with the SCT of a different certificate.
 * - `unsigned`: presents a certificate with an SCT that the log did not sign.
 * - `postdated`: presents a forged certificate with an SCT that the log has dated in the future.
 */
const VISITS = ['issue', 'forge', 'unlogged', 'unsigned', 'postdated'] as const;
type Visit = (typeof VISITS)[number];

const intentSchema = z.strictObject({
  op: z.enum([...VISITS, ...LIES, ...SPECIAL_LIES]),
  browser: z.string().default('b0'),
  /** The certificate's serial number. Default: a unique one. */
  value: z.string().optional(),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

async function visit(call: Call, op: Visit, browser: string, serial: string): Promise<boolean> {
  const logged: Certificate = {
    name: 'example.org',
    key: op === 'forge' || op === 'postdated' ? FORGED_KEY : 'owner',
    serial,
  };
  const sct = await call<Sct>('log', op === 'postdated' ? 'addPostdated' : 'add', logged);
  const certificate = op === 'unlogged' ? { ...logged, key: FORGED_KEY } : logged;
  const altered = { ...sct, content: { ...sct.content, timeMs: -1 } };
  return await call(browser, 'visit', { certificate, sct: op === 'unsigned' ? altered : sct });
}

const acceptsValidScts: Check = {
  name: 'a browser accepts exactly the logged certificates',
  description:
    'a browser accepts a certificate if and only if it comes with a valid signed certificate ' +
    'timestamp (SCT) for that certificate',
  judge({ history }) {
    for (const { input, output } of history) {
      const { op, browser } = input as { readonly op: Visit; readonly browser: string };
      if (output === undefined || output === (op === 'issue' || op === 'forge')) continue;
      const what =
        output === true
          ? `accepted ${op === 'postdated' ? 'a' : 'an'} ${op} certificate`
          : 'rejected a logged certificate';
      return { verdict: 'violation', class: 'safety', message: `${browser} ${what}` };
    }
    return undefined;
  },
};

export const visitWorkload: Workload<ClientLoad, Call> = {
  params: workFields,
  checks: [acceptsValidScts],
  hints: [
    {
      checks: [acceptsValidScts.name],
      guarantee: 'a browser trusts a certificate only if the log has promised to publish it',
      source: 'RFC 6962, §5.2',
      tests: [],
      questions: [
        'Does the browser check that the log signed the SCT, and that the SCT is for the ' +
          'presented certificate?',
        'In the part rfc-6962, does it reject an SCT whose time is in the future?',
      ],
    },
  ],
  drawClients: (stream, params: CtParams, needs) =>
    drawClients(stream, params.clients, (random, i) => {
      const { operations, thinkMs } = loadOfClient(params, i, needs);
      return Array.from({ length: operations }, () => ({
        op: random.pick(['issue', 'forge', 'unlogged', 'unsigned', 'issue', 'issue', 'issue']),
        browser: `b${random.below(params.browsers)}`,
        thinkMs: random.between(0, thinkMs),
      }));
    }),
  repeat: withSameValue(...VISITS),
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, intentSchema);
    const browsers = fleet('b', (t.params as CtParams).browsers);
    const unknownTarget = intents.find(({ browser }) => !browsers.includes(browser));
    if (unknownTarget !== undefined)
      t.refuse(
        `client ${client.id} names the unknown browser "${unknownTarget.browser}"; use one of ` +
          browsers.join(', '),
      );
    t.addClient(client.id, async (env) => {
      const call = connect(env);
      for (const [i, { op, browser, value, thinkMs, atMs }] of remainingIntents(intents)) {
        await sleepUntil(env, atMs);
        const serial = value ?? `${env.id}.${i}`;
        const kind = VISITS.find((one) => one === op);
        if (kind === undefined) await call('log', 'lie', { lie: op, victim: browser });
        else await t.record(env, { op, browser }, () => visit(call, kind, browser, serial));
        await env.sleep(thinkMs);
      }
    });
  },
  // Skip the usual final read of all data, because the monitor already reads the whole log.
  audit: () => Promise.resolve(),
  minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
};
