/** The steps that build RPC from one-way messages. */
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import type { Program } from '../../sim/index.ts';
import { makeRetryingCaller, makeTimedCaller, serveAtMostOnce, type Request } from './solutions.ts';
import { inputsOf, naming, type Step } from './step.ts';
import { valueText } from '../../framework/common/value-text.ts';

const WORDS = ['ant', 'bee', 'cat', 'dog'];
const UNKNOWN_ARGS = 'unknown args';

/** Messages take 1 to 10 ms, and none is lost. */
const RELIABLE = { profile: 'madsim' };

/** A quarter of the messages is lost, a fifth is duplicated, and a fifth takes up to 500 ms. */
const UNRELIABLE = {
  profile: 'madsim',
  network: {
    requestLossPpm: 250_000,
    duplicatePpm: 200_000,
    tailPpm: 200_000,
    tailUs: [100_000, 500_000],
  },
} as const;

/** The virtual time after which a call counts as stuck, in ms. */
const STUCK_MS = 60_000;

/** Names the bug if a call has returned the result of an earlier call. */
function earlierReply(result: unknown, word: string): string {
  const earlier = WORDS.slice(0, WORDS.indexOf(word)).find((one) => one.toUpperCase() === result);
  return naming(
    earlier !== undefined,
    `That is a late reply to call("${earlier}"): give each call its own ` +
      `id, and compare it with the reply's`,
  );
}

/**
 * Returns a server that replies with its argument in upper case, after that argument's delay.
 * @param received collects the requests
 */
function upperCaseServer(delaysMs: readonly number[], received: Request[] = []): Program {
  return (env) =>
    env.receive({
      async request({ id, args }: Request, client) {
        received.push({ id, args });
        // The student's message can contain anything.
        const i = WORDS.indexOf(args);
        await env.sleep(delaysMs[i] ?? 0);
        env.send(client, 'reply', { id, result: WORDS[i]?.toUpperCase() ?? UNKNOWN_ARGS });
      },
    });
}

/** Names the bug if a call lacks its result, although the server is fast for its argument. */
function likelyRequestBug(received: readonly Request[], word: string): string {
  const request = received.find(({ args }) => args === word);
  return request === undefined
    ? `The server got no request whose args are "${word}": send it { id, args }`
    : `Its request has the id ${valueText(request.id)}: ` +
        'check that a reply with this id ends the call';
}

const TIMEOUT_MS = 100;
const OWN_RESULT = 'a call returns the result of its own request';
const TIMES_OUT = 'a call returns undefined when its timeout has passed';

export const timeouts: Step = {
  title: 'Timeouts',
  rules: [OWN_RESULT, TIMES_OUT],
  question: 'A call has timed out, and the next has started. Where does the late reply go?',
  scenario: defineScenario({
    name: 'tasks/timeouts',
    description: 'a client makes four calls, and some replies arrive after their timeout',
    layers: { makeTimedCaller },
    world: RELIABLE,
    setup(t) {
      const random = inputsOf(t);
      // With the network's latency, a reply is either clearly in time or clearly late.
      const delaysMs = WORDS.map(() =>
        random.chance(1, 3) ? random.between(130, 180) : random.between(5, 55),
      );
      const received: Request[] = [];
      t.addNode('server', upperCaseServer(delaysMs, received));
      t.addClient('client', async (env) => {
        const caller = t.layers(env).makeTimedCaller(env, 'server');
        for (const [i, word] of WORDS.entries()) {
          const startMs = t.now();
          const result: unknown = await caller.call(word, TIMEOUT_MS);
          const tookMs = Math.round(t.now() - startMs);
          const outcome = `call("${word}") returned ${valueText(result)} after ${tookMs} ms`;
          const isLate = delaysMs[i]! > TIMEOUT_MS;
          const isOwn = result === word.toUpperCase() || (isLate && result === undefined);
          t.expect(OWN_RESULT, isOwn, () => ({
            kind: 'wrong result',
            message:
              `${outcome}, but the server's result for it is "${word.toUpperCase()}"` +
              earlierReply(result, word) +
              naming(
                result === UNKNOWN_ARGS || (result === undefined && tookMs >= TIMEOUT_MS),
                likelyRequestBug(received, word),
              ) +
              naming(
                result === undefined && tookMs < TIMEOUT_MS,
                'It ended before its timeout: a timer must end only the call that started it',
              ),
          }));
          const isOnTime = result === undefined && tookMs >= TIMEOUT_MS && tookMs <= 120;
          t.expect(TIMES_OUT, !isLate || isOnTime, () => ({
            kind: 'wrong time',
            message:
              `${outcome}, but its timeout is ${TIMEOUT_MS} ms` +
              naming(result !== undefined, 'No timer ended the call: start one with env.setTimer') +
              naming(
                result === undefined && tookMs < TIMEOUT_MS,
                'A timer must end only the call that started it',
              ),
          }));
        }
      });
    },
    run: (t) =>
      t.expectDone(TIMES_OUT, 5000, t.clientsDone(), () => ({
        kind: 'a call never returned',
        subject: { node: 'client' },
        message: 'a call never returned',
      })),
  }),
};

const RETRIED = 'a call returns although messages are lost';

/** @param copies the requests of the waiting call that have reached the server */
function likelyRetryBug(copies: readonly Request[]): string {
  const ids = new Set(copies.map(({ id }) => id)).size;
  // The network may duplicate a single request.
  return (
    naming(
      copies.length <= 2,
      'Messages can be lost, so send the request again until you have its reply',
    ) +
    naming(
      ids > 2,
      `Its copies have ${ids} different ids. If each copy has a new id, a slow ` +
        'reply never matches: use one id per call',
    )
  );
}

export const atLeastOnce: Step = {
  title: 'At least once',
  rules: [OWN_RESULT, RETRIED],
  question:
    'The server needs 2 s for a request. Does your call accept the reply to its first copy?',
  scenario: defineScenario({
    name: 'tasks/at-least-once',
    description: 'a client calls a server that is sometimes slow, on a network that loses messages',
    layers: { makeRetryingCaller },
    world: UNRELIABLE,
    setup(t) {
      const random = inputsOf(t);
      const state = { word: '', received: [] as Request[] };
      const delaysMs = WORDS.map(() => (random.chance(1, 6) ? 2000 : 10));
      t.addNode('server', upperCaseServer(delaysMs, state.received));
      t.addClient('client', async (env) => {
        const caller = t.layers(env).makeRetryingCaller(env, 'server');
        for (const word of WORDS) {
          state.word = word;
          const result: unknown = await caller.call(word);
          t.expect(OWN_RESULT, result === word.toUpperCase(), () => ({
            kind: 'wrong result',
            message:
              `call("${word}") returned ${valueText(result)}` +
              earlierReply(result, word) +
              naming(result === undefined, 'A call must retry until it has a result'),
          }));
        }
      });
      return state;
    },
    run: (t, state) =>
      t.expectDone(RETRIED, STUCK_MS, t.clientsDone(), () => ({
        kind: 'no result',
        subject: { node: 'client' },
        message:
          `call("${state.word}") has not returned after 60 s` +
          likelyRetryBug(state.received.filter(({ args }) => args === state.word)),
      })),
  }),
};

const EXECUTED_ONCE = 'the server executes each request at most once';
const RIGHT_RECEIPT = 'a reply contains the result of its own request';
const REPLIED = 'every request gets a reply';

export const atMostOnce: Step = {
  title: 'At most once',
  rules: [EXECUTED_ONCE, RIGHT_RECEIPT, REPLIED],
  question: 'What does the server do with a copy that arrives while the first is still executing?',
  scenario: defineScenario({
    name: 'tasks/at-most-once',
    description: 'two clients retry their orders on a network that loses and duplicates messages',
    layers: { serveAtMostOnce },
    world: UNRELIABLE,
    setup(t) {
      const random = inputsOf(t);
      /** The receipt of each order that a client is waiting for. It is '' until it is executed. */
      const open = new Map<string, string>();
      const executing = new Set<string>();
      /** The client for which each receipt was issued. */
      const owners = new Map<unknown, string>();
      let receipts = 0;
      t.addNode('server', (env) =>
        t.layers(env).serveAtMostOnce(env, async (order) => {
          t.expect(EXECUTED_ONCE, open.get(order) === '', () => ({
            kind: 'executed twice',
            message:
              `the order ${valueText(order)} was executed more often than it was placed` +
              (executing.has(order)
                ? '. A copy arrived during the first execution: remember ' +
                  'a request before you await it'
                : '. A copy arrived after the execution: remember each ' +
                  'result, and reply with it again'),
          }));
          const receipt = `receipt ${++receipts}`;
          open.set(order, receipt);
          owners.set(receipt, order.split(' ').at(-1)!);
          executing.add(order);
          await env.sleep(random.between(5, 150));
          executing.delete(order);
          return receipt;
        }),
      );
      for (const id of ['c0', 'c1']) {
        t.addClient(id, async (env) => {
          const caller = makeRetryingCaller(env, 'server');
          for (const order of ['tea', 'cake', 'tea'].map((item) => `${item} for ${id}`)) {
            open.set(order, '');
            const result: unknown = await caller.call(order);
            const receipt = open.get(order);
            t.expect(RIGHT_RECEIPT, receipt !== '' && result === receipt, () => ({
              kind: 'wrong result',
              subject: { order },
              message:
                `the reply to "${order}" contains ${valueText(result)}, but that request ` +
                (receipt === '' ? 'was never executed' : `has the result "${receipt}"`) +
                naming(
                  (owners.get(result) ?? id) !== id,
                  `That result belongs to ${owners.get(result)}: two clients can use the ` +
                    'same id, so include the client in your key',
                ) +
                naming(
                  owners.get(result) === id,
                  `That result belongs to an earlier request of ${id}: a client can repeat ` +
                    'an order, so include the id in your key',
                ),
            }));
          }
        });
      }
    },
    run: (t) =>
      t.expectDone(REPLIED, STUCK_MS, t.clientsDone(), () => ({
        kind: 'a client never got its reply',
        message:
          'a client never got its reply. Replies can be lost, so reply to every copy of a request',
      })),
  }),
};
