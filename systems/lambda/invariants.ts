/** Invariants on the origin's events. Faultlab provides the origin, so they always apply. */
import { type EventInvariant, TaskMonitor, type Tester } from '../../harness/index.ts';
import type { Manifest } from './contract.ts';
import { IdealCrypto } from './crypto.ts';
import type { OriginEvent } from './origin.ts';

const COUNTERS: Readonly<Record<OriginEvent['type'], string>> = {
  uploaded: 'uploaded chunks',
  read: 'origin reads',
  alarm: 'alarms',
  deleted: 'deleted roots',
  published: 'saved manifests',
};

/** The state that the nodes of one run share. It also counts the origin's events. */
export class LambdaObserver extends TaskMonitor {
  readonly crypto: IdealCrypto = new IdealCrypto();
  uploads = 0;
  reads = 0;
  /** The latest manifest of each image. */
  readonly manifests: Map<string, Manifest> = new Map();
  /** The stripes that any incarnation of a cache server has stored, as `SERVER KEY`. */
  private readonly stripes = new Set<string>();
  private readonly tester: Tester<unknown, unknown>;

  constructor(t: Tester<unknown, unknown>) {
    super(t);
    this.tester = t;
  }

  /** Counts a stripe as rebuilt if the cache server had it before a crash. */
  onStripeAdded(server: string, key: string): void {
    if (this.stripes.has(`${server} ${key}`)) this.tester.count('rebuilt objects');
    this.stripes.add(`${server} ${key}`);
  }

  onEvent(event: OriginEvent): void {
    const { type } = event;
    this.tester.count(COUNTERS[type]);
    if (event.type === 'published') this.manifests.set(event.image, event.manifest);
    if (type === 'uploaded') this.uploads++;
    if (type === 'read') this.reads++;
  }
}

export const completeImages: EventInvariant<OriginEvent, LambdaObserver> = {
  name: "a manifest's root has all of its chunks",
  needs: [],
  start: () => (event) => {
    if (event.type !== 'published' || event.missing === 0) return undefined;
    const { image, root, missing } = event;
    const message =
      `the manifest of ${image} was saved in root ${root}, ` +
      `which lacks ${missing} of its chunks`;
    return { message, kind: 'a manifest names missing chunks' };
  },
};

export const alarmsStopDeletion: EventInvariant<OriginEvent, LambdaObserver> = {
  name: 'a root with an alarm is not deleted',
  needs: [],
  start() {
    const alarms = new Set<number>();
    return ({ type, root }) => {
      if (type === 'alarm') alarms.add(root);
      if (type !== 'deleted' || !alarms.has(root)) return undefined;
      const message = `root ${root} was deleted, although a function read it after it had expired`;
      return { message, kind: 'a root in use was deleted' };
    };
  },
};
