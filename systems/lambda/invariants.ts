/**
 * Checks on the events of the origin (the durable chunk store). The origin is never a user's code,
 * so these checks work with any implementation of the publisher and the workers.
 */
import { type EventInvariant, TaskMonitor, type Tester } from '../../framework/authoring/index.ts';
import type { Manifest } from './contract.ts';
import { IdealCrypto } from './crypto.ts';
import type { OriginEvent } from './origin.ts';

const COUNTERS: Readonly<Record<OriginEvent['type'], string>> = {
  uploaded: 'uploaded chunks',
  read: 'origin reads',
  alarm: 'alarms',
  copied: 'copied images',
  deleted: 'deleted roots',
  published: 'saved manifests',
};

/** The state that the nodes of one run share. It also counts the origin's events. */
export class LambdaObserver extends TaskMonitor {
  readonly crypto: IdealCrypto = new IdealCrypto();
  uploads = 0;
  /** The latest manifest of each image. */
  readonly manifests: Map<string, Manifest> = new Map();
  /** Every stripe that a cache server has ever stored in this run, as `<server> <key>`. */
  private readonly stripes = new Set<string>();
  private readonly tester: Tester<unknown, unknown>;

  constructor(t: Tester<unknown, unknown>) {
    super(t);
    this.tester = t;
  }

  /**
   * Records that a cache server has stored a new stripe. If the server had the same stripe before a
   * crash, the stripe is counted under `rebuilt objects`.
   */
  onStripeAdded(server: string, key: string): void {
    if (this.stripes.has(`${server} ${key}`)) this.tester.count('rebuilt objects');
    this.stripes.add(`${server} ${key}`);
  }

  onEvent(event: OriginEvent): void {
    const { type } = event;
    this.tester.count(COUNTERS[type]);
    if (event.type === 'published') this.manifests.set(event.image, event.manifest);
    if (type === 'uploaded') this.uploads++;
  }
}

export const completeImages: EventInvariant<OriginEvent, LambdaObserver> = {
  name: 'all chunks of an image are stored in the same root as its manifest',
  needs: [],
  isObserved: true,
  start: () => (event) => {
    if (event.type !== 'published' || event.missing === 0) return undefined;
    const { image, root, missing } = event;
    const message =
      `the manifest of ${image} was saved in root ${root}, but ${missing} of the image's ` +
      'chunks are not stored in that root';
    return { message, kind: 'a manifest names missing chunks' };
  },
};

export const alarmsStopDeletion: EventInvariant<OriginEvent, LambdaObserver> = {
  name: 'an expired root that is still being read is not deleted',
  needs: [],
  isObserved: true,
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

export const imagesSurviveCollection: EventInvariant<OriginEvent, LambdaObserver> = {
  name: 'garbage collection deletes no published image',
  needs: [],
  isObserved: true,
  start: () => (event) => {
    if (event.type !== 'deleted' || event.lost.length === 0) return undefined;
    const message = `root ${event.root} was deleted with the only copy of ${event.lost.join(', ')}`;
    return { message, kind: 'a published image was deleted' };
  },
};
