import type { EventInvariant, EventSource, Tester } from '../../harness/index.ts';
import type { GfsEvent } from './contract.ts';
import type { Master } from './master.ts';

/** Passes the replicas' contents to the view. */
export class GfsObserver {
  /** Every incarnation of the master so far. */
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
      const applied = `${node} applied mutation ${mutation.serial} of version ${mutation.version}`;
      if (mutation.version !== version) {
        return {
          kind: 'wrong version',
          message: `${applied} to version ${version} of chunk ${chunk}`,
        };
      }
      if (before?.version !== version || before.serial <= mutation.serial) return undefined;
      return {
        kind: 'wrong order',
        message: `${applied} to chunk ${chunk} after mutation ${before.serial}`,
      };
    };
  },
};
