/**
 * Decides for how long a scope or an instance is part of a node's state. JavaScript does not reveal
 * what a closure or a timer keeps alive, but a replay knows what the code is still going to use.
 */
import type { StateRoot } from '../../../definitions/recording/state-log.ts';
import type { Mirror } from './mirrors.ts';
import { Scope } from './scope.ts';

interface Usage {
  readonly mirror: Mirror;
  /** The first and the last event in which the code has used the object. */
  readonly from: number;
  last: number;
  /** True for an instance, and for a scope that an inner function has used in a later event. */
  isShared: boolean;
  isWaiting: boolean;
}

/** The roots of one incarnation of a node. */
export class IncarnationRoots {
  private readonly usages = new Map<Mirror, Usage>();
  /** The roots of the first event, and those that were used since {@link takeActive}. */
  private readonly initial = new Set<Mirror>();
  private readonly recent = new Set<Mirror>();
  private firstEvent: number | undefined = undefined;

  /** @param isShared true if the object is used by an inner function, or as `this` */
  use(mirror: Mirror, event: number, isShared: boolean): void {
    const { object } = mirror;
    let usage = this.usages.get(mirror);
    if (usage === undefined) {
      usage = { mirror, from: event, last: event, isShared: false, isWaiting: false };
      this.usages.set(mirror, usage);
    }
    const scope = object instanceof Scope ? object : undefined;
    usage.last = event;
    usage.isShared ||= isShared && (scope === undefined || event > usage.from);
    usage.isWaiting = scope?.isWaiting === true;
    this.firstEvent ??= event;
    const isInitial = event === this.firstEvent && scope?.captured.length !== 0;
    (isInitial ? this.initial : this.recent).add(mirror);
  }

  /** Returns the roots through which unrecorded code may have made a change since the last call. */
  takeActive(): Mirror[] {
    const active = [...this.initial, ...this.recent];
    this.recent.clear();
    return active;
  }

  /**
   * Returns the roots with their lifetimes. A root ends with its last use, unless the node has
   * started with it, its call still waits, or no other one of its kind is used later.
   * @param crash the event that has ended the incarnation, if any
   */
  finish(node: string, crash: number | undefined): StateRoot[] {
    const kinds = Map.groupBy([...this.usages.values()], ({ mirror: { object, logged } }) =>
      object instanceof Scope ? `${object.site} ${object.captured.join()}` : logged.name,
    );
    return [...kinds.values()].flatMap((same) => {
      const latest = same.reduce((max, one) => Math.max(max, one.isShared ? one.last : -1), -1);
      return same.flatMap(({ mirror, from, last, isShared, isWaiting }) => {
        const isInitial = this.initial.has(mirror);
        const lasts = isWaiting || isInitial || (isShared && last === latest);
        const until = lasts ? crash : last;
        const root = {
          node,
          object: mirror.id,
          from,
          until,
          isSingle: same.length === 1,
          isInitial,
        };
        return until === from ? [] : [root];
      });
    });
  }
}
