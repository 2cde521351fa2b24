/**
 * Keeps a group's log growing while a request waits at a deposed leader. The course lets a server
 * notice that it was deposed only when it applies an entry at the request's index. An idle leader
 * never fills that index, and never commits an entry of an earlier term in it, so such a server
 * relies on the requests of other clients.
 */
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { TESTER } from '../../framework/harness/run/scenario-tester.ts';

/** The pause before each added entry, in ms. A server that polls its term replies within it. */
const PAUSE_MS = 300;
/** The maximum number of entries added for one request. */
const MAX_ENTRIES = 20;

interface HeldRequest {
  readonly server: string;
  /** The term that the server was leading when the request arrived. */
  readonly term: number | undefined;
  /** The time from which the next entry is due, in ms. Undefined until the server is deposed. */
  dueMs?: number;
  entries: number;
}

/** The view of a group that a {@link LogFiller} needs. */
interface Group {
  /** Returns the term that a server claims to lead, or undefined if it claims none. */
  ledTerm(server: string): number | undefined;
  /** Sends the group a request that changes nothing. It runs in an event of the tester. */
  addEntry(): void;
}

export class LogFiller {
  private readonly t: Pick<Tester<unknown, unknown>, 'world'>;
  private readonly group: Group;
  private readonly held = new Set<HeldRequest>();

  constructor(t: Pick<Tester<unknown, unknown>, 'world'>, group: Group) {
    this.t = t;
    this.group = group;
    // Raft sends messages all the time, so a run in which no request is left behind gets no event.
    t.world.network.tap(() => this.fillIfDue(), false);
  }

  /** Notes a request that has arrived at a server. Returns a function to call when it replies. */
  hold(server: string): () => void {
    const request: HeldRequest = { server, term: this.group.ledTerm(server), entries: 0 };
    this.held.add(request);
    return () => void this.held.delete(request);
  }

  /** Drops the requests of a server that has restarted. */
  forget(server: string): void {
    for (const request of this.held) if (request.server === server) this.held.delete(request);
  }

  private fillIfDue(): void {
    const { world } = this.t;
    const nowMs = world.now();
    const deposed = [...this.held].filter(({ server, term }) => {
      const isUp = world.machine(server).currentIncarnation !== undefined;
      return isUp && (term === undefined || this.group.ledTerm(server) !== term);
    });
    for (const request of deposed) request.dueMs ??= nowMs + PAUSE_MS;
    if (!deposed.some(({ dueMs }) => dueMs! <= nowMs)) return;
    for (const request of deposed) {
      request.dueMs = nowMs + PAUSE_MS;
      if (++request.entries === MAX_ENTRIES) this.held.delete(request);
    }
    world.machine(TESTER).currentIncarnation?.wake(() => this.group.addEntry());
  }
}
