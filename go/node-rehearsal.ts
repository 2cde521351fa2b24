import { nodeHost } from '../harness/run/node-host.ts';
import { applier, diskPersister } from '../raft/index.ts';
import { World, type Env } from '../sim/index.ts';
import { termFieldOf, type Meaning } from './inside.ts';
import type { Start } from './life.ts';
import {
  lengthOf,
  rawAt,
  withFirstEntries,
  type Field,
  type Memory,
  type Shape,
} from './memory.ts';
import { raftOf } from './raft.ts';

/** Commands of a rehearsal, and how many of them a snapshot then covers. */
const COMMANDS = 5;
const COVERED = 3;

const SERVERS = ['s0', 's1', 's2'];

/** So long it may take, in ms of virtual time and in events. */
const MOST_MS = 5000;
const MOST_EVENTS = 20_000;

/** A server of a rehearsal, and where its fields are. */
export interface Seen {
  readonly memory: () => Memory;
  readonly shape: Shape;
}

/** What the fields of all servers hold at a moment, by name. */
type Values = readonly ReadonlyMap<string, number | string>[];

/** What is known of the fields of a Raft: what they mean, or else what was not found. */
export interface Findings {
  readonly meaning?: Meaning;
  /** Those that the invariants need; none if the Raft has agreed on nothing. */
  readonly lacks: readonly string[];
}

/**
 * Find out what the fields of a Raft mean: three servers elect a leader, agree on some commands and
 * take a snapshot, and a field means what its name says if it holds what it should.
 */
export async function rehearse(start: Start): Promise<Findings> {
  const seen: Seen[] = [];
  const applied = [0, 0, 0];
  const world = new World('rehearsal', { host: nodeHost() });
  const make = raftOf(start, { seen: (server) => void seen.push(server) });
  let leader = -1;
  let isOver = false;
  const covered = new Set<number>();
  const boot = (me: number, env: Env): void => {
    const peers = SERVERS.map((id) => env.peer(id));
    const apply = applier(env, ({ index }) => void (applied[me] = index), { isSynchronous: true });
    const raft = make(env, peers, me, diskPersister(env), apply);
    env.serve(raft.handlers);
    const lead = (): void => {
      if (leader === -1 && raft.getState().isLeader) {
        leader = me;
        for (let i = 1; i <= COMMANDS; i++) raft.startInTime!(i, () => {});
      }
      if (isOver && !covered.has(me)) {
        covered.add(me);
        raft.snapshot(COVERED, 'snapshot');
      }
      env.setTimer(50, lead);
    };
    lead();
  };
  for (const [me, id] of SERVERS.entries()) {
    world.addNode(id, (env) => boot(me, env), { isSynchronous: true });
  }
  let untilMs = 0;
  const goOn = async (ms: number): Promise<boolean> => {
    untilMs += ms;
    await world.run({ untilMs, maxEvents: MOST_EVENTS });
    return world.failure === undefined;
  };
  while (applied.some((index) => index < COMMANDS)) {
    if (!(await goOn(100)) || untilMs > MOST_MS) return { lacks: [] };
  }
  if (!(await goOn(300)) || seen.length !== SERVERS.length) return { lacks: [] };
  const before = valuesOf(seen);
  isOver = true;
  if (!(await goOn(100))) return { lacks: [] };
  return meaningOf(leader, seen[0]!.shape, before, valuesOf(seen));
}

function valuesOf(seen: readonly Seen[]): Values {
  return seen.map(({ memory, shape }) => {
    const valueOf = (field: Field): number | string =>
      field.kind === 'list' ? lengthOf(memory(), field) : rawAt(memory(), field);
    return new Map(withFirstEntries(shape.fields).map((field) => [field.name, valueOf(field)]));
  });
}

/** How solutions call the fields of Figure 2, in lower case. */
const NAMES = {
  term: /^(current|cur|curr|my)?_?term$/,
  votedFor: /^vote(d)?_?(for)?$/,
  commitIndex: /commit/,
  lastApplied: /appl/,
  // Not `leaderId` or `hasLeader`: a server that knows of no leader has there what a leader has.
  role: /state|role|status|^(is|am)?_?leader$|identity|type/,
  base: /./,
};

function mayBe(what: keyof typeof NAMES, { name, kind }: Field): boolean {
  const own = name.slice(name.lastIndexOf('.') + 1).toLowerCase();
  if (!NAMES[what].test(own) || (name.includes('[0]') && what !== 'base')) return false;
  // A number of that name says who leads.
  if (own === 'leader') return kind === 'bool';
  return kind === 'int' || (what === 'role' && (kind === 'bool' || kind === 'string'));
}

function depthOf({ name }: Field): number {
  return name.split('.').length;
}

function meaningOf(leader: number, shape: Shape, before: Values, after: Values): Findings {
  // Those of the Raft itself come before those of its parts.
  const fields = withFirstEntries(shape.fields).toSorted((a, b) => depthOf(a) - depthOf(b));
  const named = (what: keyof typeof NAMES, holds: (name: string) => boolean): string | undefined =>
    fields.find((field) => mayBe(what, field) && holds(field.name))?.name;
  const all = (values: Values, name: string, value: number): boolean =>
    values.every((server) => server.get(name) === value);
  const follower = (leader + 1) % SERVERS.length;
  const [led, followed] = [before[leader]!, before[follower]!];
  const isAlike = (name: string): boolean =>
    before.every((server, i) => i === leader || server.get(name) === followed.get(name));
  const term = named('term', (name) => led.get(name) !== 0 && isAlike(name));
  const role = named('role', (name) => isAlike(name) && led.get(name) !== followed.get(name));
  // Some count from where the log begins: these change with a snapshot.
  const isLast = (name: string): boolean =>
    all(before, name, COMMANDS) && all(after, name, COMMANDS);
  const commitIndex = named('commitIndex', isLast);
  const lastApplied = named('lastApplied', isLast);
  const log = fields.find(
    (field) =>
      field.kind === 'list' && termFieldOf(field) && Number(led.get(field.name)) >= COMMANDS,
  )?.name;
  if (!term || !role || !commitIndex || !log) {
    const found = {
      'the term': term,
      'the role': role,
      'the commit index': commitIndex,
      'the log': log,
    };
    return { lacks: Object.entries(found).flatMap(([name, field]) => (field ? [] : [name])) };
  }
  const padding = Number(led.get(log)) - COMMANDS;
  const hasSnapshots = !all(after, log, COMMANDS + padding);
  if (padding > 1 || (hasSnapshots && !all(after, log, COMMANDS - COVERED + padding))) {
    return { lacks: ['where the log begins'] };
  }
  // An entry that only stands for the last of the snapshot is always there.
  const isBase = (name: string, value: number): boolean =>
    (padding === 1 || !name.includes('[0]')) &&
    all(after, name, value) &&
    !all(before, name, value);
  const base = [COVERED, COVERED + 1]
    .map((value) => ({ value, name: named('base', (name) => isBase(name, value)) }))
    .find(({ name }) => name !== undefined);
  if (hasSnapshots && base === undefined) return { lacks: ['where the log begins'] };
  const meaning = {
    term,
    role,
    commitIndex,
    lastApplied,
    log,
    padding,
    votedFor: named('votedFor', (name) => led.get(name) === leader),
    leader: led.get(role)!,
    follower: followed.get(role)!,
    base: hasSnapshots ? base!.name : undefined,
    baseOffset: hasSnapshots ? COVERED - base!.value : 0,
  };
  return { meaning, lacks: [] };
}
