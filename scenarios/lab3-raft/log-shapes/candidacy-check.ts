import type { Cluster } from '../cluster.ts';
import { termOf, type ObservedMessage } from '../invariants/observed-message.ts';
import { plainJson } from '../../../sim/network/canonical-json.ts';

/** The last entry that a server had applied when it was examined. */
interface Applied {
  readonly incarnation: number;
  readonly index: number;
  /** A lower bound for the term of the entry at `index`. */
  readonly entryTerm: number;
  /**
   * The server's term when its last applied entry was recorded. Vote requests up to this term are
   * not checked, because the server may have created them before it applied the entry.
   */
  readonly currentTerm: number;
}

/**
 * Checks Log Matching through vote requests. Terms never decrease along a log, so a server that has
 * applied an entry of term T must advertise a `lastLogTerm` of at least T. A lower one reveals
 * entries that should have been discarded. Only requests with the paper's field names are checked.
 */
export class CandidacyCheck {
  private readonly cluster: Cluster;
  /**
   * Maps each command to the term of the server to which it was submitted, read just before the
   * submission. The command's entry has that term or a later one.
   */
  private readonly terms = new Map<string, number>();
  private readonly applied = new Map<string, Applied>();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  submitted(command: number, term: number): void {
    this.terms.set(plainJson(command), term);
  }

  /**
   * Records the last entry that server `i` has applied. Its vote requests in later terms are
   * checked against that entry.
   */
  async watch(i: number): Promise<void> {
    const server = this.cluster.server(i);
    if (server === undefined) return;
    const index = server.service.lastApplied;
    const entryTerm = this.terms.get(this.cluster.chosen.commands[index] ?? '') ?? 0;
    const currentTerm = (await this.cluster.state(i))?.term ?? Infinity;
    this.applied.set(server.id, { incarnation: server.incarnation, index, entryTerm, currentTerm });
  }

  onMessage(id: string, message: ObservedMessage): void {
    const applied = this.applied.get(id);
    if (applied === undefined || !message.isOwn || message.reply !== undefined) return;
    const { t, ids } = this.cluster;
    const { lastLogTerm } = (message.args ?? {}) as { readonly lastLogTerm?: unknown };
    if (message.method !== 'RequestVote' || typeof lastLogTerm !== 'number') return;
    const { incarnation, index, entryTerm, currentTerm } = applied;
    if (this.cluster.server(ids.indexOf(id))?.incarnation !== incarnation) return;
    if ((termOf(message) ?? 0) <= currentTerm) return;
    t.expect(
      "a candidate's lastLogTerm is at least the term of the last entry that it applied",
      lastLogTerm >= entryTerm,
      () => ({
        kind: `${id} requests votes with a lastLogTerm below the term of an applied entry`,
        subject: { node: id, index, lastLogTerm },
        message:
          `${id} requested votes with lastLogTerm ${lastLogTerm}, although it had applied ` +
          `index ${index} from term ${entryTerm}`,
      }),
    );
  }
}
