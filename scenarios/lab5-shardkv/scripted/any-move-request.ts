/** Tests the groups against the worst controller and network that the handout allows. */
import { randomText } from '../../../framework/authoring/workload/growth.ts';
import { ScriptedNode } from '../../../framework/authoring/workload/scripted-node.ts';
import { FIRST_NUM, shardOf, type Gid, type GroupClerk } from '../../../shardkv/index.ts';
import type { Random } from '../../../sim/index.ts';
import {
  replaceLeader,
  type Succession,
  SUCCESSIONS,
} from '../../lab4-kvraft/scripted/stale-leader.ts';
import { FIRST_GID } from '../cluster.ts';
import { keys, type ScriptedTest, type ScriptRun } from '../scripted.ts';
import { checkedResult } from '../../../framework/definitions/judge/checked-result.ts';

const GIDS = [FIRST_GID, FIRST_GID + 1] as const;
const MOVES = 6;
const REPLY_MS = 20_000;
/** How long a leader without a majority gets to reply, in ms. */
const ALONE_MS = 200;
/** How long a group may refuse a request while its leader catches up, in ms. */
const REFUSAL_MS = 2000;
const RETRY_MS = 50;

type Reply = { readonly err: string; readonly state?: string; readonly value?: string } | undefined;

/** A request of a correct controller. It can be sent any number of times, at any later time. */
interface Request {
  readonly gid: Gid;
  readonly name: string;
  send(group: GroupClerk, givesUp?: () => boolean): Promise<{ readonly reply: Reply }>;
}

/** The requests that move the shard once. */
interface MoveRequests {
  readonly from: Gid;
  readonly to: Gid;
  readonly freeze: Request;
  readonly installOf: (state?: string) => Request;
  readonly remove: Request;
}

/** Names a method of a group clerk in the error for a malformed result. */
const CALL = 'GroupClerk.*';

/** A node that sends requests to the groups through the group clerks under test. */
class Sender extends ScriptedNode<(gid: Gid, only?: string) => GroupClerk> {
  private readonly run: ScriptRun;

  constructor(run: ScriptRun, id: string) {
    const { t, cluster } = run;
    super(t, id, (env) => {
      const clerkOf = (ids: readonly string[]): GroupClerk =>
        cluster.groupClerk(
          env,
          ids.map((server) => env.peer(server)),
        );
      const clerks = new Map(GIDS.map((gid) => [gid, clerkOf(cluster.group(gid).ids)]));
      return (gid, only) => (only === undefined ? clerks.get(gid)! : clerkOf([only]));
    });
    this.run = run;
  }

  async send(request: Request): Promise<Reply> {
    const work = this.ask(async (clerkOf) =>
      checkedResult(CALL, await request.send(clerkOf(request.gid)), { reply: 'object' }),
    );
    await this.run.t.expectDone('a majority serves requests', REPLY_MS, work, () => ({
      kind: 'a group does not reply',
      message: `group ${request.gid} did not reply to ${request.name} within ${REPLY_MS / 1000} s`,
    }));
    return (await work).reply;
  }

  /**
   * Sends a request that the group must accept. A new leader may reply ErrWrongGroup from its old
   * state. That changes nothing, so it counts only if retries do not cure it.
   */
  async sendUntilAccepted(request: Request): Promise<Reply> {
    const { t } = this.run;
    let reply = await this.send(request);
    const untilMs = t.now() + REFUSAL_MS;
    while (reply?.err === 'ErrWrongGroup' && t.now() < untilMs) {
      await t.sleep(RETRY_MS);
      reply = await this.send(request);
    }
    return reply;
  }

  /** Sends a request once, to one server. */
  async sendTo(server: string, request: Request): Promise<Reply> {
    const tried = await this.ask(async (clerkOf) =>
      checkedResult(CALL, await request.send(clerkOf(request.gid, server), () => true), 'object'),
    );
    return tried.reply;
  }
}

/** Moves one shard back and forth, and compares both groups with a model after every request. */
class Mover {
  private readonly run: ScriptRun;
  private readonly random: Random;
  private readonly ctrler: Sender;
  private readonly client: Sender;
  private readonly key: string;
  private readonly shard: number;
  private readonly sent: Request[] = [];
  /** The group that must serve the shard. Undefined while the shard is frozen. */
  private owner: Gid | undefined = FIRST_GID;
  private value = '';
  private version = 0;
  private moves = 0;

  constructor(run: ScriptRun) {
    this.run = run;
    this.random = run.t.world.streams.stream('requests');
    this.ctrler = new Sender(run, 'ctrler');
    this.client = new Sender(run, 'client');
    this.key = this.random.pick(keys);
    this.shard = shardOf(this.key, run.cluster.shards);
  }

  async moveBackAndForth(): Promise<void> {
    await this.put(FIRST_GID);
    for (let move = 0; move < MOVES; move++) await this.move(this.nextMove());
    for (const way of SUCCESSIONS) {
      if (!this.run.t.skips(`stale leaders by ${way}`)) await this.moveUnderNewLeaders(way);
    }
  }

  private nextMove(): MoveRequests {
    const { shard } = this;
    const move = this.moves++;
    // Other shards move too, so the numbers that one shard sees have gaps.
    const [from, to, num] = [GIDS[move % 2]!, GIDS[1 - (move % 2)]!, FIRST_NUM + 1 + 2 * move];
    const request = (gid: Gid, method: string, send: Request['send']): Request => {
      return { gid, send, name: `${method} of shard ${shard} with number ${num}` };
    };
    return {
      from,
      to,
      freeze: request(from, 'freezeShard', (group, givesUp) =>
        group.freezeShard({ shard, num }, givesUp),
      ),
      installOf: (state = '') =>
        request(to, 'installShard', (group, givesUp) =>
          group.installShard({ shard, num, state }, givesUp),
        ),
      remove: request(from, 'deleteShard', (group, givesUp) =>
        group.deleteShard({ shard, num }, givesUp),
      ),
    };
  }

  /** Moves the shard there and back. Each step reaches a leader that lacks the previous one. */
  private async moveUnderNewLeaders(way: Succession): Promise<void> {
    const { t, cluster } = this.run;
    const replace = (gid: Gid): Promise<void> => replaceLeader(t, cluster.group(gid), way);
    for (const { from, to, freeze, installOf, remove } of [this.nextMove(), this.nextMove()]) {
      const { state } = await this.step(freeze);
      await Promise.all([replace(from), this.step(installOf(state)).then(() => replace(to))]);
      await this.step(remove);
      await this.expectGone(from, this.value);
      await replace(from);
    }
    await this.compare('a group serves exactly the shards that it has', 'after changes of leader');
  }

  private async move({ from, to, freeze, installOf, remove }: MoveRequests): Promise<void> {
    const { run } = this;
    await this.tryWithoutMajority(freeze);
    // This put reaches the leader while the freeze is in its log, but has not been applied yet.
    const racingPut = run.t.sleep(this.random.between(0, 10) / 10).then(() => this.put(from, true));
    await Promise.all([this.step(freeze), racingPut]);
    this.owner = undefined;
    await this.disturb(freeze);
    // A controller that takes over repeats the freeze, and installs the state that it gets.
    const install = installOf((await this.step(freeze)).state);
    await this.tryWithoutMajority(install);
    await this.step(install);
    this.owner = to;
    const moved = this.value;
    await this.disturb(install);
    await this.tryWithoutMajority(remove);
    await this.step(remove);
    await this.expectGone(from, moved);
    await this.disturb(remove);
  }

  /** Sends the next request of a move, which must succeed. */
  private async step(request: Request): Promise<NonNullable<Reply>> {
    const reply = await this.ctrler.sendUntilAccepted(request);
    this.run.t.expect('a group accepts the next step of a move', reply?.err === 'OK', () => ({
      kind: `a step of a move gets ${reply?.err}`,
      subject: { shard: this.shard },
      message: `group ${request.gid} replied ${reply?.err} to ${request.name}; expected OK`,
    }));
    return reply!;
  }

  /** Writes, restarts a group from its snapshot, and repeats earlier requests. */
  private async disturb(latest: Request): Promise<void> {
    const { random, run, sent } = this;
    sent.push(latest);
    await this.compare('a group serves exactly the shards that it has', `after ${latest.name}`);
    if (this.owner !== undefined) await this.put(this.owner);
    if (random.chance(1, 3)) {
      const gid = random.pick(GIDS);
      run.cluster.group(gid).restart();
      await this.compare(
        'a group keeps its shards when it restarts',
        `after group ${gid} restarted`,
      );
    }
    const recent = sent.slice(-2 * 3 - 1);
    for (const request of [...recent, random.pick(sent)]) {
      await this.ctrler.send(request);
      run.t.count('repeated requests');
      const cause = `after group ${request.gid} got ${request.name} again`;
      await this.compare('a repeated or delayed request of a move changes nothing', cause);
    }
  }

  private async put(gid: Gid, mayBeFrozen: boolean = false): Promise<void> {
    const { key, version } = this;
    const value = randomText(this.random, 20);
    const send: Request['send'] = (group) => group.put({ key, value, version });
    const put = { gid, name: 'a put', send };
    const reply = await (mayBeFrozen ? this.client.send(put) : this.client.sendUntilAccepted(put));
    // No other client writes, so ErrVersion means that an earlier attempt of this put was applied.
    if (reply?.err !== 'OK' && reply?.err !== 'ErrVersion') return;
    this.value = value;
    this.version++;
  }

  /**
   * Checks that the owner has the last value that was written, and that the other group refuses.
   */
  private async compare(check: string, cause: string): Promise<void> {
    const { key, shard, owner, value } = this;
    for (const gid of GIDS) {
      const get: Request = { gid, name: 'a get', send: (group) => group.get(key) };
      const reply = await (gid === owner
        ? this.client.sendUntilAccepted(get)
        : this.client.send(get));
      const found = reply?.err === 'OK' ? `"${reply.value}"` : String(reply?.err);
      const expected = gid === owner ? `"${value}"` : 'ErrWrongGroup';
      this.run.t.expect(check, found === expected, () => ({
        kind: gid === owner ? 'the owner lacks the last value' : 'another group serves the shard',
        subject: { shard, key, value },
        message: `${cause}, group ${gid} replied ${found} to a get of ${key}, not ${expected}`,
      }));
    }
  }

  private async tryWithoutMajority(request: Request): Promise<void> {
    const { t, cluster } = this.run;
    const group = cluster.group(request.gid);
    const leader = this.random.chance(1, 3) ? await group.leader() : undefined;
    if (leader === undefined) return;
    const id = group.ids[leader]!;
    const cut = t.inject({ kind: 'cut', between: [id, group.ids.toSpliced(leader, 1)] });
    const work = this.ctrler.sendTo(id, request);
    const isDone = (await t.inTime(ALONE_MS, work)) && (await work)?.err === 'OK';
    t.expect('a server without a majority completes no step of a move', !isDone, () => ({
      kind: 'a step of a move succeeds without a majority',
      subject: { node: id, shard: this.shard },
      message: `${id} replied OK to ${request.name}, while it was cut off from its group`,
    }));
    t.heal(cut);
  }

  private async expectGone(gid: Gid, value: string): Promise<void> {
    const group = this.run.cluster.group(gid);
    const leader = await group.leader();
    if (leader === undefined) return;
    const isKept = (await group.stateOf(leader))?.includes(value) === true;
    this.run.t.expect("a deleted shard's data is gone", !isKept, () => ({
      kind: 'a snapshot has a value of a deleted shard',
      subject: { node: group.ids[leader]!, shard: this.shard, value },
      message:
        `group ${gid} had deleted shard ${this.shard}, but a snapshot of ${group.ids[leader]} ` +
        `still contained its value "${value}"`,
    }));
  }
}

export const anyMoveRequest: ScriptedTest = {
  name: 'shardkv/any-move-request',
  allow: ['no-result'],
  description: 'a shard moves back and forth, and earlier requests are repeated after every step',
  groups: GIDS.length,
  maxRaftState: 500,
  atLeast: { 'repeated requests': 100, 'snapshots taken': 10 },
  script: (run) => new Mover(run).moveBackAndForth(),
};
