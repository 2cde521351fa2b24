/** Measures the cost of one timer, message and RPC in the simulator's kernel. */
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { bulk, World, type Env, type Host } from '../../sim/index.ts';
import { BareHeap, Delays } from './bare-heap.ts';
import { compare, type Comparison } from './measure.ts';
import type { Table } from './table.ts';

const ROUNDS = 15;
const NODES = 5;
const PENDING = 1000;
const TIMER_EVENTS = 400_000;
const MESSAGES = 200_000;
const CALLS = 40_000;
const FETCHES = 40_000;
const REDUCERS = 40;

const ids = Array.from({ length: NODES }, (_, i) => `n${i}`);

function makeWorld(hardware: string = 'ideal'): World {
  return new World('bench', { host: nodeHost(), plan: { hardware } });
}

async function runToEnd(world: World): Promise<void> {
  await world.run();
  if (world.failure !== undefined) throw new Error(world.failure.message);
}

/**
 * The baseline: pops and pushes `events` times on a plain heap that always holds `pending` values.
 */
function bareEvents(pending: number, events: number): Promise<number> {
  const heap = new BareHeap(pending + 1);
  const delays = new Delays();
  const fired = new Float64Array(NODES);
  for (let i = 0; i < pending; i++) heap.push(delays.nextUs(), i % NODES);
  for (let left = events; left > 0; left--) {
    const now = heap.nextTime;
    const node = heap.pop();
    fired[node] = (fired[node] as number) + 1;
    heap.push(now + delays.nextUs(), node);
  }
  return Promise.resolve(events);
}

export const timers: Comparison = {
  name: 'timer vs. bare heap',
  async subject() {
    const world = makeWorld();
    const delays = new Delays();
    let left = TIMER_EVENTS;
    for (const id of ids) {
      world.addNode(
        id,
        (env) => {
          const tick = (): void => {
            if (left-- > 0) env.setTimer(delays.nextUs() / 1000, tick);
          };
          for (let i = 0; i < PENDING / NODES; i++) env.setTimer(delays.nextUs() / 1000, tick);
        },
        { isSynchronous: true },
      );
    }
    await runToEnd(world);
    return world.events;
  },
  baseline: () => bareEvents(PENDING, TIMER_EVENTS),
};

/** The payload of the message benchmarks, modelled on a Raft heartbeat. */
const payload = {
  term: 7,
  leader: 'n0',
  previousIndex: 1021,
  previousTerm: 6,
  commitIndex: 1020,
  entries: [],
};

export const messages: Comparison = {
  name: 'one-way message vs. bare heap',
  subject: () => heartbeats('ideal'),
  baseline: () => bareEvents(PENDING, MESSAGES),
};

/**
 * Compares the cost of simulating a message on two hardware profiles: one on which messages queue
 * for the CPU and the NIC, and an ideal one on which work takes no time.
 */
const servedMessages: Comparison = {
  name: 'message on simulated vs. ideal hardware',
  subject: () => heartbeats('server'),
  baseline: () => heartbeats('ideal'),
};

async function heartbeats(hardware: string): Promise<number> {
  const world = makeWorld(hardware);
  let left = MESSAGES;
  ids.forEach((id, i) => {
    const next = ids[(i + 1) % NODES] as string;
    world.addNode(
      id,
      (env) => {
        env.receive({
          append: (message) => {
            if (left-- > 0) env.send(next, 'append', message);
          },
        });
        for (let k = 0; k < PENDING / NODES; k++) env.send(next, 'append', payload);
      },
      { isSynchronous: true },
    );
  });
  await runToEnd(world);
  return world.network.counters.messages;
}

/** Compares a MapReduce shuffle that fetches 1 GB parts with one that fetches empty parts. */
const fetches: Comparison = {
  name: 'fetch of 1 GB vs. 0 bytes',
  subject: () => shuffle(1e9),
  baseline: () => shuffle(0),
};

async function shuffle(bytes: number): Promise<number> {
  const world = makeWorld('cluster-2004');
  for (const id of ids) {
    const mapper = (env: Env): void => env.serve({ fetch: () => bulk('part', bytes) });
    world.addNode(id, mapper, { isSynchronous: true });
  }
  for (let r = 0; r < REDUCERS; r++) {
    let left = FETCHES / REDUCERS;
    const reducer = (env: Env): void => {
      const next = (): void => {
        if (left-- > 0) env.request(ids[left % NODES] as string, 'fetch', r, next);
      };
      next();
    };
    world.addNode(`r${r}`, reducer, { isSynchronous: true });
  }
  await runToEnd(world);
  return world.network.counters.calls;
}

export const calls: Comparison = {
  name: 'async RPC vs. bare heap with promises',
  async subject() {
    const world = makeWorld();
    world.addNode('server', (env) => env.serve({ add: async ({ n }: { n: number }) => n + 1 }));
    for (const id of ids) {
      world.addNode(id, async (env) => {
        for (let n = 0; n < CALLS / NODES; n++) await env.call('server', 'add', { n });
      });
    }
    await runToEnd(world);
    return world.network.counters.calls;
  },
  baseline: () => barePingPong(nodeHost()),
};

/**
 * The baseline for the RPC benchmark. It makes the same calls without the simulator, on a plain
 * heap in which each event resolves one promise.
 */
function barePingPong(host: Host): Promise<number> {
  const heap = new BareHeap(2 * NODES);
  const delays = new Delays();
  const work: (() => void)[] = [];
  let now = 0;
  let clients = NODES;

  /** Simulates one network hop. The promise resolves in a separate event. */
  const hop = (slot: number): Promise<void> =>
    new Promise((resolve) => {
      work[slot] = resolve;
      heap.push(now + delays.nextUs(), slot);
    });
  const serve = async (n: number): Promise<number> => n + 1;
  const client = async (slot: number): Promise<void> => {
    for (let n = 0; n < CALLS / NODES; n++) {
      await hop(slot);
      await serve(n);
      await hop(slot);
    }
    clients--;
  };
  for (let slot = 0; slot < NODES; slot++) void client(slot);

  return new Promise((resolve) => {
    const turn = (): void => {
      if (clients === 0) return resolve(CALLS);
      now = heap.nextTime;
      (work[heap.pop()] as () => void)();
      host.drain(turn);
    };
    host.drain(turn);
  });
}

export async function run(): Promise<Table[]> {
  const rows = [];
  for (const comparison of [timers, messages, calls, servedMessages, fetches]) {
    const { subjectNs, baselineNs, relativeSpeed } = await compare(comparison, ROUNDS);
    rows.push([comparison.name, subjectNs, baselineNs, relativeSpeed]);
  }
  return [
    {
      title: `Kernel operations (wall time, median of ${ROUNDS} rounds)`,
      columns: ['operation and baseline', 'ns', 'baseline ns', ['relative speed', 2]],
      rows,
    },
  ];
}
