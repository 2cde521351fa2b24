import type { EventInvariant, EventSource, Tester } from '../../framework/authoring/index.ts';
import type { GfsEvent } from './contract.ts';
import type { Master } from './master.ts';

/**
 * Observes a GFS run. It passes the state of each chunk replica to the viewer, and stores every
 * incarnation of the master, so that scenarios can read the master's counters after the run.
 */
export class GfsObserver {
  /** Every `Master` of the run so far. Each restart of the master creates a new one. */
  readonly masters: Master[] = [];
  private readonly t: Tester<unknown, unknown>;

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  onEvent(event: GfsEvent, { node }: EventSource): void {
    this.t.reveal('replicas', '', () => ({ ...event, node }));
  }
}

export const mutationsAreOrdered: EventInvariant<GfsEvent, GfsObserver> = {
  name: "replicas follow the primary's order",
  needs: ['stored'],
  start() {
    const last = new Map<string, NonNullable<GfsEvent['mutation']>>();
    return ({ chunk, version, mutation }, { node }) => {
      if (mutation === undefined) return undefined;
      const before = last.get(`${node} ${chunk}`);
      last.set(`${node} ${chunk}`, mutation);
      if (mutation.version !== version) {
        return {
          kind: 'wrong version',
          message:
            `${node} applied a mutation for version ${mutation.version} of chunk ${chunk}, but ` +
            `its replica has version ${version}`,
        };
      }
      if (before?.version !== version || before.serial <= mutation.serial) return undefined;
      return {
        kind: 'wrong order',
        message:
          `${node} applied mutation ${mutation.serial} to version ${version} of chunk ${chunk} ` +
          `after it had already applied mutation ${before.serial}`,
      };
    };
  },
};
