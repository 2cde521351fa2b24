import { problemOf } from '../../../../framework/harness/run/check-condition.ts';
import type { Tester } from '../../../../framework/definitions/define/tester.ts';
import { nodeHost } from '../../../../framework/harness/run/node-host.ts';
import { applier, diskPersister, type Raft } from '../../../../raft/index.ts';
import { InvariantViolation, World, type Env } from '../../../../sim/index.ts';
import type { Start } from '../go-process.ts';
import { acquisitionsOf, lengthOf, rawAt, withFirstEntries, type Shape } from './memory.ts';
import type { InvariantWatch, WatchInvariants } from './invariant-watch.ts';
import type { RaftFields } from './raft-fields.ts';
import type { RaftProgram } from './memory-reader.ts';
import { raftOf } from '../raft.ts';

/** The values of a server's fields by name. The value of a slice is its length. */
export type FieldValues = ReadonlyMap<string, number | string>;

/**
 * Thrown when a trial run cannot continue. The message is a clause that is printed after the word
 * "because".
 */
export class TrialFailure extends Error {}

/** A failure that does not depend on any guess about Raft's fields, and so is a bug in the Raft. */
export class CertainFailure extends TrialFailure {}

/** A violation of one of Raft's invariants by the fields as they were guessed. */
export class FieldViolation extends TrialFailure {}

const SERVERS = ['s0', 's1', 's2'];

/**
 * The value of the first command in a trial run. It is far above any log index of the run, so that
 * a field that holds a command is not mistaken for one that holds an index.
 */
const FIRST_COMMAND = 1001;

/**
 * The number of commands that an isolated leader gets, and that are later overwritten. The new
 * leader must append fewer than this, even with retries, so that the log becomes shorter.
 */
const OVERWRITTEN_COMMANDS = 20;

const POLL_MS = 50;
/** Time for the commit index to reach all followers. */
const SETTLE_MS = 300;
/** Time after which commands that have not been applied are submitted again. */
const RETRY_MS = 2000;
const TIMEOUT_MS = 8000;
const MAX_EVENTS = 100_000;

interface Server {
  readonly raft: Raft;
  readonly program: RaftProgram | undefined;
  /** The index and the command that the service has applied last. */
  readonly applied: { index: number; command: unknown };
}

/**
 * A short run of three Raft servers on a perfect network. Trial runs are used first to find out
 * what the fields of a Raft mean, and then to validate the result.
 */
export class Trial {
  /** The values of each server's fields directly after its first start. */
  readonly initialValues: FieldValues[] = [];
  /** The locks that were acquired during calls to GetState, Start and Snapshot. */
  readonly usedLocks: Set<string> = new Set();
  /** The service takes a snapshot at each index that is a multiple of this. 0 means never. */
  snapshotEvery = 0;
  /** The server that has most recently claimed to be the leader. */
  leader = -1;
  private readonly world = new World('trial', { host: nodeHost() });
  private readonly servers = new Map<number, Server>();
  private readonly watch: InvariantWatch | undefined;
  /** The command that was first applied at each index. */
  private readonly commands = new Map<number, number>();
  private nextCommand = FIRST_COMMAND;
  private unsubmitted: number[] = [];
  /** The server that is cut off from the others, or -1. It gets no commands. */
  private isolated = -1;
  private nowMs = 0;

  /** @param validation a guess of Raft's fields, and the invariant checker that tests the guess */
  constructor(start: Start, validation?: { fields: RaftFields; watch: WatchInvariants }) {
    const { world } = this;
    this.watch = validation?.watch(
      { world, expect, count: skip, probe: skip, reveal: skip },
      SERVERS,
    );
    for (const [me, id] of SERVERS.entries()) {
      const boot = (env: Env): void => this.boot(env, me, start, validation?.fields);
      world.addNode(id, boot, { isSynchronous: true });
    }
  }

  /** The layout of the Raft struct. Undefined if Make has not returned a pointer to a struct. */
  get shape(): Shape | undefined {
    return this.servers.get(0)?.program?.shape;
  }

  /** The index that the leader's service has applied last. */
  get appliedIndex(): number {
    return this.servers.get(this.leader)!.applied.index;
  }

  /** The term that the leader's GetState has returned last. */
  leaderTerm = 0;

  /** Returns the current values of the fields of all servers. */
  values(): FieldValues[] {
    return SERVERS.map((_, me) => readValues(this.servers.get(me)!.program!));
  }

  /**
   * Submits commands, and runs until all running servers have applied them.
   * @throws TrialFailure if that takes too long, a server crashes or an invariant fails
   */
  async commit(count: number): Promise<void> {
    const commands = Array.from({ length: count }, () => this.nextCommand++);
    await this.awaitApplied(commands.at(-1)!, commands);
    if (this.watch !== undefined) this.compareViews(this.watch);
  }

  /**
   * Cuts the leader off and gives it commands, which a new leader then overwrites with fewer ones.
   * @throws the same errors as {@link commit}
   */
  async overwriteEntries(): Promise<void> {
    const { leader, world } = this;
    const groups = [[SERVERS[leader]!], SERVERS.filter((_, me) => me !== leader)];
    world.begin({ id: 'isolation', kind: 'partition', groups });
    this.unsubmitted = Array.from({ length: OVERWRITTEN_COMMANDS }, () => this.nextCommand++);
    await this.advance(2 * POLL_MS);
    this.isolated = leader;
    await this.commit(1);
    world.lift('isolation');
    this.isolated = -1;
    // Wait for the old leader to catch up without submitting a new command. Appending a command
    // could remove the overwritten entries from its slice, which the caller wants to inspect.
    await this.awaitApplied(this.nextCommand - 1, []);
  }

  /** Crashes a server. It stays down until {@link restart} is called. */
  crash(me: number): void {
    this.world.crashAndHold(SERVERS[me]!);
    this.servers.delete(me);
  }

  /** Restarts the given servers after a {@link crash}. */
  async restart(...servers: number[]): Promise<void> {
    for (const me of servers) this.world.releaseHold(SERVERS[me]!);
    await this.advance(POLL_MS);
  }

  /** Runs until all connected servers have applied `last`, and submits `commands` until then. */
  private async awaitApplied(last: number, commands: readonly number[]): Promise<void> {
    const isDone = (): boolean =>
      this.servers.size > 0 &&
      [...this.servers].every(
        ([me, { applied }]) => me === this.isolated || applied.command === last,
      );
    for (let waitedMs = 0; !isDone(); waitedMs += POLL_MS) {
      if (waitedMs >= TIMEOUT_MS) {
        throw new TrialFailure(`the servers did not agree on a command in ${TIMEOUT_MS / 1000} s`);
      }
      if (waitedMs % RETRY_MS === 0) this.unsubmitted = [...commands];
      await this.advance(POLL_MS);
    }
    this.unsubmitted = [];
    await this.advance(SETTLE_MS);
  }

  private async advance(ms: number): Promise<void> {
    const { world } = this;
    this.nowMs += ms;
    await world.run({ untilMs: this.nowMs, maxEvents: MAX_EVENTS });
    const { failure } = world;
    if (failure === undefined) return;
    const problem =
      failure.kind === 'violation'
        ? `the check "${failure.rule}" failed (${failure.message})`
        : `a server crashed (${failure.message})`;
    // Without a guess of the fields, only the checks on what the servers apply can have failed.
    if (this.watch === undefined) throw new CertainFailure(problem);
    throw failure.kind === 'violation' ? new FieldViolation(problem) : new TrialFailure(problem);
  }

  /** Checks that the state read from each idle server's memory matches what it has applied. */
  private compareViews(watch: InvariantWatch): void {
    if (!watch.checksLog) {
      throw new TrialFailure('entries were committed and discarded before they could be read');
    }
    for (const [me, { raft, applied }] of this.servers) {
      const { log, commitIndex, inspection } = raft.view!();
      if (inspection?.isStale === true) continue;
      const uncompacted = commitIndex - log.snapshotIndex;
      const commands = Array.from({ length: uncompacted }, (_, i) => log.command(commitIndex - i));
      // Find the last committed command that this trial submitted. Skip any other value, because a
      // leader may add no-op entries, and some logs store commands in another form.
      const last = commands.find(
        (command) => typeof command === 'number' && command >= FIRST_COMMAND,
      );
      if (commitIndex < applied.index || (last !== undefined && last !== applied.command)) {
        throw new TrialFailure(
          `s${me} applied index ${applied.index}, but its commit index reads as ${commitIndex}`,
        );
      }
    }
  }

  private boot(env: Env, me: number, start: Start, fields: RaftFields | undefined): void {
    let program: RaftProgram | undefined;
    const applied: Server['applied'] = { index: 0, command: undefined };
    const apply = applier(
      env,
      (message) => {
        const { index } = message;
        if (message.kind === 'command') this.expectAgreement(me, index, message.command);
        if (index <= applied.index) return;
        applied.index = index;
        applied.command = message.kind === 'command' ? message.command : Number(message.snapshot);
        if (message.kind === 'command' && index % this.snapshotEvery === 0) {
          this.recordLocks(program, () => raft.snapshot(index, String(message.command)));
        }
      },
      { isSynchronous: true },
    );
    const make = raftOf(start, { fields, onStart: (started) => void (program = started) });
    const peers = SERVERS.map((id) => env.peer(id));
    const raft = make(env, peers, me, diskPersister(env), apply);
    this.servers.set(me, { raft, program, applied });
    if (program !== undefined) this.initialValues[me] ??= readValues(program);
    this.watch?.began(env.id, raft.view!());
    env.serve(raft.handlers);
    const poll = (): void => {
      this.recordLocks(program, () => this.submitIfLeader(me, raft));
      env.setTimer(POLL_MS, poll);
    };
    env.setTimer(POLL_MS, poll);
  }

  private expectAgreement(me: number, index: number, command: unknown): void {
    if (this.watch !== undefined || typeof command !== 'number') return;
    const first = this.commands.get(index) ?? command;
    this.commands.set(index, first);
    expect('State Machine Safety', first === command, () => {
      return `s${me} applied command ${command} at index ${index}, where ${first} had been applied`;
    });
  }

  private submitIfLeader(me: number, raft: Raft): void {
    const { term, isLeader } = raft.getState();
    if (!isLeader || me === this.isolated) return;
    this.leader = me;
    this.leaderTerm = term;
    for (const command of this.unsubmitted.splice(0)) raft.startInTime!(command, skip);
  }

  private recordLocks(program: RaftProgram | undefined, call: () => void): void {
    const locks = program?.shape.fields.filter(({ kind }) => kind === 'lock') ?? [];
    const count = (): number[] => locks.map((lock) => acquisitionsOf(program!.memory(), lock));
    const before = count();
    call();
    for (const [i, after] of count().entries()) {
      if (after !== before[i]) this.usedLocks.add(locks[i]!.name);
    }
  }
}

function readValues({ memory, shape }: RaftProgram): FieldValues {
  return new Map(
    withFirstEntries(shape.fields).map((field) => [
      field.name,
      field.kind === 'list' ? lengthOf(memory(), field) : rawAt(memory(), field),
    ]),
  );
}

const expect: Tester<unknown, unknown>['expect'] = (check, holds, problem) => {
  if (!holds) throw new InvariantViolation(check, problemOf(check, problem));
};

function skip(): void {}
