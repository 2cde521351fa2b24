/**
 * Measures the overhead of `systems/parts/` by comparing chain replication built on it with a
 * standalone version that sends the same messages. Run it with `npm run bench:parts`.
 */
import { nodeHost } from '../harness/run/node-host.ts';
import { type Env, World } from '../sim/index.ts';
import { chainRules, ChainServer } from '../systems/chain-replication/chain.ts';
import {
  firstMember,
  GroupClient,
  lastMember,
  type Reply,
  type Request,
} from '../systems/parts/group-client.ts';
import { GroupWatch } from '../systems/parts/roles.ts';
import { compare, processorTime, type Side } from './measure.ts';
import { formatTable } from './table.ts';

const ROUNDS = 15;
const SERVERS = ['s0', 's1', 's2'];
const CLIENTS = Array.from({ length: 25 }, (_, i) => `c${i}`);
const REQUESTS = 20_000;
const GROUP = { masters: ['m'], leaseMs: 300, repeatMs: 100 };
const synchronous = { isSynchronous: true };

/** Sends an update or a query, and calls `done` when the reply arrives. */
type Ask = (isUpdate: boolean, key: string, done: () => void) => void;

/** Returns a workload in which clients send requests without pauses. Half of them are updates. */
function side(addServers: (world: World) => void, connect: (env: Env) => Ask): Side {
  return async () => {
    const world = new World('parts', { host: nodeHost(), plan: { profile: 'steady' } });
    let answers = 0;
    addServers(world);
    for (const id of CLIENTS) {
      const program = (env: Env): void => {
        const ask = connect(env);
        const next = (): void => {
          if (++answers === REQUESTS) world.stop();
          ask(answers % 2 === 0, `k${answers % 7}`, next);
        };
        next();
      };
      world.addNode(id, program, synchronous);
    }
    await world.run();
    if (world.failure !== undefined) throw new Error(world.failure.message);
    return REQUESTS;
  };
}

const withParts = side(
  (world) => {
    const chain = new GroupWatch<ChainServer>(world, GROUP, SERVERS);
    const program = (env: Env): void => {
      chain.join(env, (member) => new ChainServer(member, chainRules));
    };
    for (const id of SERVERS) world.addNode(id, program, synchronous);
  },
  (env) => {
    const client = new GroupClient(env, GROUP);
    return (isUpdate, key, done) => {
      if (isUpdate) client.ask(firstMember, 'update', key, '', done);
      else client.ask(lastMember, 'query', key, undefined, done);
    };
  },
);

interface Update {
  readonly epoch: number;
  readonly sn: number;
  readonly client: string;
  readonly key: string;
  readonly value: string;
  readonly reply: Reply;
}

/** Keeps renewing a lease, and returns a function that reports whether the lease is valid. */
function leaseByHand(env: Env): () => boolean {
  let endsAt = GROUP.leaseMs;
  const renew = (): void => {
    const sentAt = env.monotonic();
    env.request('m', 'renew', env.id, (isGranted) => {
      if (isGranted === true) endsAt = sentAt + GROUP.leaseMs;
    });
    env.setTimer(GROUP.leaseMs / 4, renew);
  };
  renew();
  return () => env.monotonic() < endsAt;
}

/** A standalone chain replication server for a fixed membership, without the shared parts. */
function serveByHand(env: Env): void {
  const place = SERVERS.indexOf(env.id);
  const [before, after] = [SERVERS[place - 1], SERVERS[place + 1]];
  const objects = new Map<string, string>();
  const replies = new Map<string, Reply>();
  let sent: Update[] = [];
  let sn = 0;
  let isWatched = false;
  const isLeased = leaseByHand(env);
  const answer = (client: string, reply: Reply): void => {
    if (isLeased()) env.send(client, 'reply', reply);
  };
  const watch = (): void => {
    if (isWatched || sent.length === 0) return;
    isWatched = true;
    const last = sn;
    env.setTimer(GROUP.repeatMs, () => {
      isWatched = false;
      for (const update of sent) if (update.sn <= last) env.send(after!, 'forward', update);
      watch();
    });
  };
  const acknowledge = (upTo: number): void => {
    if (before !== undefined) env.send(before, 'ack', { epoch: 1, sn: upTo });
  };
  const apply = (update: Update): void => {
    sn = update.sn;
    objects.set(update.key, update.value);
    replies.set(update.client, update.reply);
    env.point('applied');
    if (after === undefined) {
      answer(update.client, update.reply);
      env.point('answered');
      acknowledge(sn);
    } else {
      sent.push(update);
      env.send(after, 'forward', update);
      watch();
    }
    env.show({ sn });
  };
  env.receive({
    query({ number, key }: Request, client) {
      if (after === undefined) answer(client, { number, value: objects.get(key) ?? '' });
    },
    update({ number, key, text = '' }: Request, client) {
      const last = replies.get(client);
      if (before !== undefined || (last !== undefined && number < last.number)) return;
      const value = objects.get(key) ?? '';
      const isNew = last?.number !== number;
      const reply = isNew ? { number, value } : last;
      apply({ epoch: 1, sn: sn + 1, client, key, value: isNew ? value + text : value, reply });
    },
    forward(update: Update) {
      if (update.epoch !== 1) return;
      if (update.sn <= sn) acknowledge(sn - sent.length);
      else if (update.sn === sn + 1) apply(update);
    },
    ack(message: { epoch: number; sn: number }) {
      if (message.epoch !== 1) return;
      sent = sent.filter((update) => update.sn > message.sn);
      acknowledge(message.sn);
    },
  });
}

const byHand = side(
  (world) => {
    world.addNode('m', (env) => env.serve({ renew: () => true }), synchronous);
    for (const id of SERVERS) world.addNode(id, serveByHand, synchronous);
  },
  (env) => {
    let number = 0;
    let send = (): void => {};
    let answered = (): void => {};
    let sentAt = 0;
    env.receive({
      reply(reply: Reply) {
        if (reply.number !== number) return;
        number++;
        answered();
      },
    });
    const again = (): void => {
      if (env.monotonic() >= sentAt + 3 * GROUP.repeatMs) send();
      env.setTimer(GROUP.repeatMs, again);
    };
    again();
    return (isUpdate, key, done) => {
      answered = done;
      sentAt = env.monotonic();
      send = () => {
        if (isUpdate) env.send(SERVERS[0]!, 'update', { key, text: '', number });
        else env.send(SERVERS.at(-1)!, 'query', { key, number });
      };
      send();
    };
  },
);

const { oursNs, yardstickNs, ratio } = await compare(
  { name: 'parts', unit: 'request', ours: withParts, yardstick: byHand },
  ROUNDS,
  processorTime,
);
const times = (1 / ratio).toFixed(2);
if (process.argv.includes('--json')) {
  console.log(JSON.stringify({ format: 1, oursNs, yardstickNs, ratio }));
} else {
  console.log(
    formatTable([
      ['', 'with parts', 'by hand', 'times as long'],
      ['a request to a chain', `${oursNs.toFixed(0)} ns`, `${yardstickNs.toFixed(0)} ns`, times],
    ]),
  );
}
