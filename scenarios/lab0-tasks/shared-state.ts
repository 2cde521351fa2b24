/** The steps in which several tasks of one node share its state. */
import { fleet } from '../../framework/definitions/define/fleet.ts';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import { makeBoxOffice, makeStoredCounter, makeWorkQueue } from './solutions.ts';
import { inputsOf, naming, type Step } from './step.ts';
import { valueText } from '../../framework/common/value-text.ts';

/** The virtual time after which a call counts as stuck, in ms. */
const STUCK_MS = 10_000;

const SEATS = 3;
const NOT_OVERSOLD = 'no more customers are charged than there are seats';
const TRUE_IF_CHARGED = 'sell returns true exactly if it has charged the customer';
const ALL_SOLD = 'every seat is sold';

export const boxOffice: Step = {
  title: 'State changes during an await',
  rules: [NOT_OVERSOLD, TRUE_IF_CHARGED, ALL_SOLD],
  question: 'What does a second call of sell see while the first one waits for its charge?',
  scenario: defineScenario({
    name: 'tasks/box-office',
    description: 'five customers want three seats, and charging a card takes time',
    layers: { makeBoxOffice },
    setup(t) {
      const random = inputsOf(t);
      const charged: string[] = [];
      const charging = new Set<string>();
      t.addNode('office', (env) => {
        const office = t.layers(env).makeBoxOffice(SEATS, async (customer) => {
          t.expect(NOT_OVERSOLD, charged.length < SEATS, () => ({
            kind: 'oversold',
            subject: { node: 'office' },
            message:
              `${customer} was charged, but ${charged.join(', ')} have all ${SEATS} seats` +
              naming(
                charging.size > 0,
                `The charge of ${[...charging].join(', ')} was still in progress. Check that a ` +
                  'seat counts as taken before the await, and that sell stops at 0 free seats',
              ) +
              naming(
                charging.size === 0,
                'All earlier charges had ended, so check how you count the free seats',
              ),
          }));
          charged.push(customer);
          charging.add(customer);
          await env.sleep(random.between(20, 60));
          charging.delete(customer);
        });
        env.serve({
          async sell(_: null, customer) {
            const isSold: unknown = await office.sell(customer);
            const times = charged.filter((one) => one === customer).length;
            const isRight = times <= 1 && isSold === (times === 1);
            const isEarly = charging.has(customer);
            t.expect(TRUE_IF_CHARGED, isRight && !isEarly, () => ({
              kind: isRight ? 'not awaited' : 'wrong result',
              subject: { customer },
              message: isRight
                ? `sell returned true while the charge of ${customer} was still in progress. ` +
                  'Write await before charge(customer)'
                : `sell returned ${valueText(isSold)} after ${times} ` +
                  `${times === 1 ? 'charge' : 'charges'} of ${customer}` +
                  naming(isSold === undefined, 'It needs a return statement'),
            }));
            return isSold;
          },
        });
      });
      for (const id of fleet('c', 5)) {
        const arrivalMs = random.between(0, 300);
        t.addClient(id, async (env) => {
          await env.sleep(arrivalMs);
          await env.call('office', 'sell', null);
        });
      }
      return charged;
    },
    async run(t, charged) {
      await t.expectDone(
        ALL_SOLD,
        STUCK_MS,
        t.clientsDone(),
        () => 'a call of sell never returned',
      );
      t.expect(ALL_SOLD, charged.length === SEATS, () => `${charged.length} seats were sold`);
    },
  }),
};

const NO_LOST_UPDATE = 'the store holds the sum of all amounts';
const ADD_RETURNS = 'every call of add returns';

export const counter: Step = {
  title: 'Locks',
  rules: [NO_LOST_UPDATE, ADD_RETURNS],
  question: 'Which value does a second call of add read before the first one has written?',
  scenario: defineScenario({
    name: 'tasks/counter',
    description: 'four clients add to a number that is stored on another node',
    layers: { makeStoredCounter },
    setup(t) {
      const random = inputsOf(t);
      const first = 100 * random.between(1, 9);
      /** Each read, with the event in which the student's code received its value. */
      const reads: { value: number; event: number }[] = [];
      const state = { stored: first, expected: first, reads, writing: 0 };
      t.addNode('store', (env) => {
        const slowly = async (work: () => number): Promise<number> => {
          await env.sleep(random.between(5, 20));
          env.show({ value: work() });
          return state.stored;
        };
        env.serve({
          read: () => slowly(() => state.stored),
          write: (value: number) => slowly(() => (state.stored = value)),
        });
      });
      t.addNode('counter', (env) => {
        const own = t.layers(env).makeStoredCounter(env, {
          async read() {
            const value = (await env.call('store', 'read', null)) as number;
            reads.push({ value, event: t.world.events });
            return value;
          },
          async write(value) {
            state.writing++;
            await env.call('store', 'write', value);
            state.writing--;
          },
        });
        env.serve({ add: (amount: number) => own.add(amount).then(() => 'ok') });
      });
      for (const [i, id] of fleet('c', 4).entries()) {
        const arrivalMs = random.between(0, 200);
        state.expected += 2 ** i;
        t.addClient(id, async (env) => {
          await env.sleep(arrivalMs);
          await env.call('counter', 'add', 2 ** i);
        });
      }
      return state;
    },
    async run(t, state) {
      await t.expectDone(ADD_RETURNS, STUCK_MS, t.clientsDone(), () => ({
        kind: 'add never returned',
        message: 'add never returned. Check that each lock() is followed by an unlock()',
      }));
      const readsOf = (value: number) => state.reads.filter((one) => one.value === value);
      const stale = state.reads.find(({ value }) => readsOf(value).length > 1)?.value;
      const racing = stale === undefined ? [] : readsOf(stale).slice(0, 2);
      t.expect(NO_LOST_UPDATE, state.stored === state.expected, () => ({
        kind: 'lost update',
        subject:
          racing.length > 0
            ? { event: [...racing.map(({ event }) => event), t.world.events] }
            : { request: ['read', 'write'] },
        message:
          `the store holds ${valueText(state.stored)}, but the sum is ${state.expected}` +
          (naming(
            !Number.isFinite(state.stored),
            'That is not a number: await store.read() before you add',
          ) ||
            naming(state.writing > 0, 'add returned during a write: await store.write()') ||
            naming(
              stale !== undefined,
              `Two calls of add both read ${stale}, so one write replaced the other. Hold ` +
                'one lock from the read until the write has ended. Check that the mutex is ' +
                'created outside add, and that lock() has an await',
            )),
      }));
    },
  }),
};

const TAKEN_ONCE = 'take returns a job that is in the queue';
const TAKE_WAKES = 'take returns once there is a job for it';

export const workQueue: Step = {
  title: 'Waiting',
  rules: [TAKEN_ONCE, TAKE_WAKES],
  question: 'If two calls of take are waiting and one job arrives, what does each of them do?',
  scenario: defineScenario({
    name: 'tasks/work-queue',
    description: 'three workers take jobs from a queue that is often empty',
    layers: { makeWorkQueue },
    setup(t) {
      const random = inputsOf(t);
      const queued = new Set<unknown>();
      const taken = new Set<unknown>();
      const workers = fleet('w', 3);
      t.addNode('queue', (env) => {
        const queue = t.layers(env).makeWorkQueue(env);
        env.serve({
          put(job: string) {
            queued.add(job);
            return Promise.resolve(queue.put(job)).then(() => 'ok');
          },
          async take(_: null, worker) {
            const job: unknown = await queue.take();
            t.expect(TAKEN_ONCE, queued.delete(job), () => ({
              kind: 'no such job',
              message:
                `take returned ${valueText(job)} to ${worker}, which is not in the queue` +
                naming(
                  queued.size === 0 && job === undefined,
                  'The queue was empty: wait in a loop, and check again after every wait',
                ) +
                naming(taken.has(job), 'That job was already taken: remove it from your list'),
            }));
            taken.add(job);
            return job;
          },
        });
      });
      for (const id of [...workers, 'producer']) {
        const pausesMs = (id === 'producer' ? workers : [id]).map(() => random.between(0, 100));
        t.addClient(id, async (env) => {
          for (const [i, ms] of pausesMs.entries()) {
            await env.sleep(ms);
            await (id === 'producer'
              ? env.call('queue', 'put', `job ${i + 1}`)
              : env.call('queue', 'take', null));
          }
        });
      }
      return queued;
    },
    run: (t, queued) =>
      t.expectDone(TAKE_WAKES, STUCK_MS, t.clientsDone(), () => ({
        kind: 'still waiting',
        message:
          `a call is still waiting, although the queue has ${valueText([...queued])}` +
          naming(
            queued.size > 0,
            'Check that put wakes the waiting calls, and that take releases the lock',
          ),
      })),
  }),
};
