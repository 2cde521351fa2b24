import type { ApplyMessage, Command } from '../contract.ts';
import type { State } from '../core/state.ts';
import type { Cores, ObservedEvent } from './cores.ts';
import { RAFT_CHECKS } from '../checking/check-names.ts';

/** Thrown when one of the safety properties in Figure 3 is violated. */
export class SafetyViolation extends Error {
  override readonly name = 'SafetyViolation';
}

interface Place {
  readonly index: number;
  readonly term: number;
}

/**
 * A log entry's command and the term of the previous entry. If all logs agree on these two values
 * for every index and term, then by induction they also agree on all earlier entries.
 */
interface Entry {
  readonly command: Command;
  readonly before: number;
}

/** The leader of a term, as observed at its election. */
interface Leadership {
  readonly server: number;
  /**
   * The term of each entry in the leader's log at its election, by log index. Undefined for entries
   * that a snapshot had replaced.
   */
  readonly terms: readonly (number | undefined)[];
}

/**
 * Checks the safety properties of Figure 3 after every step of {@link Cores}. It remembers
 * everything that it has observed, even after the servers have discarded it.
 */
export class Safety {
  private readonly leaders = new Map<number, Leadership>();
  /** Every entry ever observed, by index and term. */
  private readonly entries = new Map<string, Entry>();
  /**
   * For each committed index, the entry's term (`term`) and the earliest term in which a server
   * considered the entry committed (`in`).
   */
  private readonly committed = new Map<number, { readonly term: number; readonly in: number }>();
  private readonly applied = new Map<number, Command>();
  private readonly lastSeen = new Map<number, ServerSnapshot>();
  /** Servers whose log has changed since it was last checked. */
  private readonly changed = new Set<number>();
  private cores!: Cores;

  /** Starts watching the servers. Call this once. */
  watch(cores: Cores): void {
    this.cores = cores;
    cores.members.forEach(({ core }, at) => this.checkServer(at, core.state));
  }

  /** Records an observable action of a server. */
  see(observed: ObservedEvent): void {
    if (observed.type === 'writes') this.changed.add(observed.server);
    if (observed.type === 'leads') this.elected(observed.server);
    if (observed.type === 'applies') this.apply(observed.server, observed.message);
  }

  /** Checks all servers. Call this after each step. */
  check(): void {
    this.cores.members.forEach(({ core }, at) => this.checkServer(at, core.state));
  }

  private elected(server: number): void {
    const { state } = this.cores.members[server]!.core;
    const { currentTerm, log } = state;
    const other = this.leaders.get(currentTerm);
    if (other !== undefined && other.server !== server) {
      fail(
        RAFT_CHECKS.electionSafety,
        `n${other.server} and n${server} both lead in term ${currentTerm}`,
      );
    }
    const terms = Array.from({ length: log.lastIndex + 1 }, (_, index) => log.term(index));
    this.leaders.set(currentTerm, { server, terms });
    for (const [index, { term, in: since }] of this.committed) {
      if (since < currentTerm) this.checkComplete(currentTerm, { index, term });
    }
  }

  private checkComplete(leaderTerm: number, { index, term }: Place): void {
    const { server, terms } = this.leaders.get(leaderTerm)!;
    if (index < terms.length && (terms[index] === undefined || terms[index] === term)) return;
    fail(
      RAFT_CHECKS.leaderCompleteness,
      `n${server} leads in term ${leaderTerm} without entry ${index}/${term}, ` +
        'which was committed in an earlier term',
    );
  }

  private apply(server: number, message: ApplyMessage): void {
    const { service } = this.cores.members[server]!;
    if (service.length !== message.index || service.includes(undefined)) {
      fail(
        RAFT_CHECKS.stateMachineSafety,
        `n${server} applies index ${message.index} out of order`,
      );
    }
    const from = message.kind === 'snapshot' ? 1 : message.index;
    for (let index = from; index <= message.index; index++) {
      const command = service[index - 1];
      const known = this.applied.get(index) ?? command;
      this.applied.set(index, known);
      if (known === command) continue;
      fail(
        RAFT_CHECKS.stateMachineSafety,
        `n${server} applied the command ${String(command)} at index ${index}, ` +
          `but another server applied ${String(known)} at that index`,
      );
    }
  }

  private checkServer(at: number, state: State): void {
    const { life } = this.cores.members[at]!;
    const { currentTerm, commitIndex, lastApplied, role } = state;
    const before = this.lastSeen.get(at);
    const isSameLog = before?.life === life && !this.changed.has(at);
    const terms = isSameLog ? before.terms : this.checkLog(at, state);
    this.changed.delete(at);
    const now = { life, currentTerm, commitIndex, lastApplied, role, terms };
    this.lastSeen.set(at, now);
    if (before?.life === life) this.compare(at, before, now);
    for (let index = (before?.commitIndex ?? 0) + 1; index <= commitIndex; index++) {
      this.commit(at, state, index);
    }
  }

  private compare(at: number, before: ServerSnapshot, now: ServerSnapshot): void {
    for (const name of ['currentTerm', 'commitIndex', 'lastApplied'] as const) {
      if (now[name] < before[name]) fail('Monotony', `${name} of n${at} went back`);
    }
    const isSame = before.currentTerm === now.currentTerm && before.role === now.role;
    if (now.role !== 'leader' || !isSame) return;
    const lost = before.terms.findIndex((term, index) => {
      const kept = now.terms[index];
      return index >= now.terms.length || (kept !== undefined && kept !== term);
    });
    if (lost >= 0)
      fail(
        RAFT_CHECKS.leaderAppendOnly,
        `n${at} deleted log entry ${lost} while it was the leader`,
      );
  }

  /** Checks Log Matching: entries with the same index and term have the same command and prefix. */
  private checkLog(at: number, { log }: State): (number | undefined)[] {
    const terms: (number | undefined)[] = [];
    terms.length = log.snapshotIndex;
    terms.push(log.snapshotTerm);
    for (let index = log.snapshotIndex + 1; index <= log.lastIndex; index++) {
      const term = log.term(index)!;
      const entry = { command: log.command(index), before: terms[index - 1]! };
      const key = `${index}/${term}`;
      const known = this.entries.get(key) ?? entry;
      this.entries.set(key, known);
      if (known.command !== entry.command || known.before !== entry.before) {
        fail(
          RAFT_CHECKS.logMatching,
          `the entry with index ${index} and term ${term} is ${formatEntry(entry)} on n${at}, ` +
            `but was ${formatEntry(known)} in another log`,
        );
      }
      terms.push(term);
    }
    return terms;
  }

  private commit(at: number, { log, currentTerm }: State, index: number): void {
    const term = log.term(index);
    if (term === undefined) return;
    const known = this.committed.get(index);
    if (known !== undefined && known.term !== term) {
      fail(
        RAFT_CHECKS.stateMachineSafety,
        `n${at} committed an entry with term ${term} at index ${index}, ` +
          `but an entry with term ${known.term} was already committed at that index`,
      );
    }
    const since = Math.min(currentTerm, known?.in ?? Infinity);
    this.committed.set(index, { term, in: since });
    for (const leaderTerm of this.leaders.keys()) {
      if (leaderTerm > since) this.checkComplete(leaderTerm, { index, term });
    }
  }
}

interface ServerSnapshot {
  readonly life: number;
  readonly currentTerm: number;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly role: State['role'];
  readonly terms: readonly (number | undefined)[];
}

function fail(property: string, what: string): never {
  throw new SafetyViolation(`${property}: ${what}`);
}

function formatEntry({ command, before }: Entry): string {
  return `${String(command)} after term ${before}`;
}
