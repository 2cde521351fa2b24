import type { Version } from '../../kvsrv/index.ts';
import { synchronous } from '../../raft/factory.ts';
import type { MakeRsm, StateMachine } from '../../raft/index.ts';
import type { Gid, GroupView, ShardView } from '../../shardkv/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { CHECKED_FIELDS } from '../../framework/definitions/define/revealed.ts';
import { type Acknowledged, isStored } from './acknowledged-puts.ts';
import { forwardMethods } from '../../framework/authoring/workload/forward-methods.ts';

type Judge = Pick<
  Tester<unknown, unknown>,
  'expect' | 'checking' | 'skipCheck' | 'reveal' | 'world'
>;

const CHECKS = 'the invariants on the ownership of shards';

/** Callback that is called once whenever a shard's state changes in a group. */
type ShardChangeListener = (
  gid: Gid,
  shard: number,
  now: ShardView,
  before: ShardView | undefined,
) => void;

/** The state of a group, taken from the server that has applied the most entries. */
interface Group {
  lastIndex: number;
  /** The number of requests that were applied at `lastIndex`. An entry may hold a batch. */
  count: number;
  view: GroupView | undefined;
  /** The status and configuration number of each shard, as of its last change. */
  readonly shards: ShardView[];
  /** The number of keys in each shard. */
  readonly sizes: number[];
}

/** The events in which a snapshot was restored and, if that is known, taken. */
interface Restore {
  readonly event: number;
  readonly takenAt: number | undefined;
}

/**
 * Checks shard ownership across groups. All servers of a group apply the same log, so each change
 * of a shard's state is checked once, when the first server applies it. Groups that do not expose
 * their shards are not checked.
 */
export class Ownership {
  private readonly t: Judge;
  private readonly acknowledged: Acknowledged;
  private readonly told: ShardChangeListener;
  private isOff = false;
  private readonly groups = new Map<Gid, Group>();
  /** The group that served each shard in each configuration, keyed by `<shard>@<num>`. */
  private readonly owners = new Map<string, Gid>();
  /** The latest snapshot of each server, with the event in which the server first took it. */
  private readonly snapshots = new Map<string, { snapshot: string; event: number }>();

  constructor(t: Judge, acknowledged: Acknowledged, told: ShardChangeListener = () => {}) {
    this.t = t;
    this.acknowledged = acknowledged;
    this.told = told;
  }

  /**
   * Wraps a replicated state machine factory so that every change of a shard's state is checked.
   * @param view returns the state of the shards on the server that runs the state machine
   */
  judged(gid: Gid, make: MakeRsm, view: () => GroupView | undefined): MakeRsm {
    const judged: MakeRsm = (env, host, machine) =>
      make(env, host, this.watched(gid, env.id, machine, view));
    return synchronous(judged, make.isSynchronous === true);
  }

  /** True if no group exposes the state of its shards, so that ownership cannot be checked. */
  get isBlind(): boolean {
    return [...this.groups.values()].every(({ shards }) => shards.length === 0);
  }

  /** Returns the group that serves a shard, or undefined if none does, such as during a move. */
  servedBy(shard: number): Gid | undefined {
    for (const [gid, { shards }] of this.groups) {
      if (shards[shard]?.status === 'serving') return gid;
    }
    return undefined;
  }

  /** Returns a group that has frozen the shard and not yet deleted it, if there is one. */
  frozenAt(shard: number): Gid | undefined {
    for (const [gid, { shards }] of this.groups) {
      if (shards[shard]?.status === 'frozen') return gid;
    }
    return undefined;
  }

  /**
   * Records an acknowledged put. If no view shows the put yet, the views may be late, so the checks
   * are turned off. The history still shows whether the put was lost.
   */
  acknowledge(key: string, version: Version): void {
    if (this.acknowledged.mayDelete) return;
    const shard = this.acknowledged.add(key, version);
    if (this.isBlind || isStored(key, version, this.holders(shard))) return;
    if (this.acknowledged.excuseLoss(key, version)) return;
    this.turnOff('the view did not show a put that had been acknowledged');
  }

  /** Discards the state of a group whose gid is about to be reused by new servers. */
  forget(gid: Gid): void {
    this.groups.delete(gid);
  }

  private watched(
    gid: Gid,
    node: string,
    machine: StateMachine,
    view: () => GroupView | undefined,
  ): StateMachine {
    // The server's count of shard changes (`view.changes`) when its shards were last checked. It is
    // undefined after the server starts or restores a snapshot.
    let seen: number | undefined = undefined;
    let [last, count] = [0, 0];
    // True if the group's state was taken from this server after its last request.
    let wasFirst = false;
    // The server's last restore, until its shards are checked.
    let restored: Restore | undefined = undefined;
    return forwardMethods(machine, {
      doOp: (request, index) => {
        const group = this.group(gid);
        const isCurrent = wasFirst && last === group.lastIndex && count === group.count;
        if (isCurrent) this.turnOffIfChanged(group, this.read(view));
        const answer = machine.doOp(request, index);
        const now = this.read(view);
        if (index === undefined || now === undefined) return answer;
        this.t.reveal(CHECKED_FIELDS, node, () => shardFields(now));
        [last, count] = [index, index === last ? count + 1 : 1];
        wasFirst = index === group.lastIndex ? count > group.count : index > group.lastIndex;
        if (!wasFirst) return answer;
        Object.assign(group, { lastIndex: index, count, view: now });
        this.t.checking(() => {
          if (now.changes === undefined || now.changes !== seen)
            this.look(gid, node, group, now, restored);
          if (seen === undefined) this.checkRestoredShards(node, now);
          this.checkShrunkShards(node, group, now);
        });
        [seen, restored] = [now.changes ?? 0, undefined];
        return answer;
      },
      snapshot: () => {
        const snapshot = machine.snapshot();
        if (this.snapshots.get(node)?.snapshot !== snapshot)
          this.snapshots.set(node, { snapshot, event: this.t.world.events });
        return snapshot;
      },
      restore: (snapshot) => {
        const taken = [this.snapshots.get(node), ...this.snapshots.values()].find(
          (one) => one?.snapshot === snapshot,
        );
        restored = { event: this.t.world.events, takenAt: taken?.event };
        [seen, wasFirst] = [undefined, false];
        machine.restore(snapshot);
      },
    });
  }

  /** Calls a server's `view`. A view that cannot be read turns the checks off for all groups. */
  private read(view: () => GroupView | undefined): GroupView | undefined {
    if (this.isOff) return undefined;
    try {
      const now = view();
      if (now === undefined || Array.isArray(now.shards)) return now;
      this.turnOff("the view's shards are not an array");
    } catch {
      this.turnOff('the view threw an error');
    }
    return undefined;
  }

  /** Turns the checks off if a view has changed between two requests, since it may be late. */
  private turnOffIfChanged({ shards }: Group, view: GroupView | undefined): void {
    const isChanged = view?.shards.some(
      ({ status, num }, i) => status !== shards[i]?.status || num !== shards[i].num,
    );
    if (isChanged === true) this.turnOff('the view changed while no request was being applied');
  }

  private turnOff(reason: string): void {
    this.t.skipCheck(CHECKS, reason);
    this.isOff = true;
    this.groups.clear();
  }

  private group(gid: Gid): Group {
    let group = this.groups.get(gid);
    if (group === undefined) {
      group = { lastIndex: 0, count: 0, view: undefined, shards: [], sizes: [] };
      this.groups.set(gid, group);
    }
    return group;
  }

  private look(
    gid: Gid,
    node: string,
    group: Group,
    view: GroupView,
    restored: Restore | undefined,
  ): void {
    for (const [shard, own] of view.shards.entries()) {
      const { status, num } = own;
      const before = group.shards[shard];
      if (before?.status === status && before.num === num) continue;
      const at = `${node}: shard ${shard}`;
      this.t.expect(
        "a shard's configuration number never decreases",
        num >= (before?.num ?? 0),
        () => ({
          kind: `${at} is ${status} at configuration ${num}, after ${before?.num}`,
          subject: {
            node,
            shard,
            field: [`shard${shard}`, 'shards'],
            event: [restored?.event ?? [], this.t.world.events, restored?.takenAt ?? []].flat(),
          },
          message:
            `the configuration number of shard ${shard} on ${node} decreased from ` +
            `${before?.num} to ${num}; the shard is now ${status}`,
        }),
      );
      const after = (group.shards[shard] = { status, num });
      this.told(gid, shard, after, before);
      const wasNeverHere = status === 'absent' && before === undefined;
      if (wasNeverHere) continue;
      if (status === 'serving') this.serving(gid, node, shard, num);
      else if (status === 'absent') this.deleted(gid, node, shard, num);
      this.checkWritesKept(node, shard, own, () => `${at} is ${status} at configuration ${num}`);
    }
  }

  /** A repeated request can replace the keys of a shard without changing its status or number. */
  private checkShrunkShards(node: string, { sizes }: Group, { shards }: GroupView): void {
    for (let shard = 0; shard < shards.length; shard++) {
      const own = shards[shard]!;
      const size = own.entries?.size ?? 0;
      if (own.status === 'serving' && size < (sizes[shard] ?? 0)) {
        const what = `${node}: shard ${shard} is serving at configuration ${own.num}`;
        this.checkWritesKept(node, shard, own, () => what);
      }
      sizes[shard] = size;
    }
  }

  /** Checks that a server lost no acknowledged write in a restart or a snapshot restore. */
  private checkRestoredShards(node: string, view: GroupView): void {
    for (const [shard, own] of view.shards.entries()) {
      if (own.status === 'absent') continue;
      this.checkWritesKept(
        node,
        shard,
        own,
        () => `${node} takes over, and has shard ${shard} ${own.status}`,
      );
    }
  }

  /**
   * Checks that no acknowledged write to a shard has been lost. If the copy `own` is being served,
   * it must contain all of those writes. Otherwise each write may be in any group's copy.
   */
  private checkWritesKept(node: string, shard: number, own: ShardView, what: () => string): void {
    const holders = own.status === 'serving' ? [own] : this.holders(shard);
    this.acknowledged.judge(node, shard, holders, what);
  }

  /** Returns the shard's copies in all groups that serve it or have frozen it. */
  private holders(shard: number): ShardView[] {
    const holders: ShardView[] = [];
    // A plain loop is used for speed, since there may be a hundred groups and thousands of moves.
    for (const { view } of this.groups.values()) {
      const own = view?.shards[shard];
      if (own !== undefined && own.status !== 'absent') holders.push(own);
    }
    return holders;
  }

  private serving(gid: Gid, node: string, shard: number, num: number): void {
    const at = `${node}: shard ${shard}`;
    const { t, owners } = this;
    const name = `${shard}@${num}`;
    const owner = owners.get(name) ?? gid;
    owners.set(name, gid);
    t.expect('each shard has one owner per configuration', owner === gid, () => ({
      kind: `${at} is served by group ${gid} at configuration ${num}, and by group ${owner}`,
      subject: { node, shard, num, field: [`shard${shard}`, 'status'] },
      message:
        `groups ${owner} and ${gid} both served shard ${shard} in configuration ${num} (seen ` +
        `at ${node})`,
    }));
    for (const [other, { shards }] of this.groups) {
      const isServing = other !== gid && shards[shard]?.status === 'serving';
      t.expect('at most one group serves a shard at a time', !isServing, () => ({
        kind: `${at} is served by group ${gid} at configuration ${num}, while ${other} serves it`,
        subject: { node, shard, field: [`shard${shard}`, 'status'] },
        message:
          `group ${gid} started to serve shard ${shard} in configuration ${num} while group ` +
          `${other} was still serving it (seen at ${node})`,
      }));
    }
  }

  private deleted(gid: Gid, node: string, shard: number, num: number): void {
    const at = `${node}: shard ${shard}`;
    const holders = [...this.groups].filter(([other, { shards }]) => {
      const theirs = shards[shard];
      return other !== gid && theirs !== undefined && theirs.status !== 'absent';
    });
    const isElsewhere = holders.some(([, { shards }]) => shards[shard]!.num >= num);
    this.t.expect(
      'a shard is deleted only after another group has installed it',
      isElsewhere,
      () => {
        const copies = holders.map(
          ([other, { shards }]) =>
            `group ${other} has it only with the older configuration number ${shards[shard]!.num}`,
        );
        const deletion = `${node} deleted shard ${shard} in configuration ${num}`;
        return {
          kind: `${at} is deleted at configuration ${num}, and no other group has it`,
          subject: { node, shard, field: `shard${shard}` },
          message:
            copies.length === 0
              ? `${deletion} before any other group had installed it`
              : `${deletion}, but ${copies.join(', and ')}`,
        };
      },
    );
  }
}

/** Returns the status and configuration number of each shard, as fields such as `shard6`. */
function shardFields({ shards }: GroupView): object {
  return Object.fromEntries(
    shards.map((own, i) => [`shard${i}`, { status: own?.status, num: own?.num }]),
  );
}
