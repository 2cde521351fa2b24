/** The origin stores chunks durably. It collects garbage by copying live images to a new root. */
import { type Env, LaterReply } from '../../sim/index.ts';
import type { Manifest, OriginService } from './contract.ts';

/** A generation of chunks and manifests. */
export interface Root {
  readonly id: number;
  /** A retired root accepts no writes. An expired one should no longer be read either. */
  status: 'active' | 'retired' | 'expired';
  /** True if the root was read after it had expired. It is then kept for an operator to examine. */
  hasAlarm: boolean;
  readonly manifests: Record<string, Manifest>;
}

/** The events that the origin reports to the invariants. */
export type OriginEvent =
  | { readonly type: 'uploaded' | 'read'; readonly root: number }
  | { readonly type: 'alarm' | 'deleted'; readonly root: number }
  /** A manifest was saved. `missing` is the number of its chunks that the root does not have. */
  | {
      readonly type: 'published';
      readonly root: number;
      readonly image: string;
      readonly manifest: Manifest;
      readonly missing: number;
    };

export interface OriginConfig {
  /** The time between two changes of the active root, in ms. */
  readonly rotateMs: number;
  /** The maximum number of chunk reads in progress. Further reads wait. */
  readonly maxReads: number;
  readonly report: (event: OriginEvent) => void;
}

type Request<Method extends keyof OriginService> = Parameters<OriginService[Method]>[0];

const READ_MS = 10;
/** The number of rotations for which an expired root must be unused before it is deleted. */
const QUIET_ROTATIONS = 2;

export class Origin {
  private readonly env: Env;
  private readonly config: OriginConfig;
  /** The roots, with the active one first. */
  private roots: Root[];
  /** The reads that are waiting or in progress, by file. Requests for one chunk share a read. */
  private readonly reads = new Map<string, LaterReply>();
  private readonly queue: string[] = [];

  constructor(env: Env, config: OriginConfig) {
    this.env = env;
    this.config = config;
    this.roots = env.disk.load('roots', [newRoot(1)]);
    env.serve({
      findMissing: ({ names }: Request<'findMissing'>) => {
        const root = this.active.id;
        return { root, missing: this.missingIn(root, names) };
      },
      upload: (request: Request<'upload'>) => ({ isSaved: this.upload(request) }),
      saveManifest: (request: Request<'saveManifest'>) => ({ isSaved: this.saveManifest(request) }),
      getManifest: ({ image }: Request<'getManifest'>) => {
        const root = this.roots.find(({ manifests }) => image in manifests);
        return { root: root?.id, manifest: root?.manifests[image] };
      },
      getChunk: (request: Request<'getChunk'>) => this.getChunk(request),
    });
    this.save();
    env.setTimer(config.rotateMs, () => this.rotate());
  }

  /**
   * Returns true if a root may be deleted once it has been expired for `QUIET_ROTATIONS` rotations.
   */
  protected mayDelete(root: Root): boolean {
    return !root.hasAlarm;
  }

  private get active(): Root {
    return this.roots[0]!;
  }

  private missingIn(root: number, names: readonly string[]): string[] {
    return names.filter((name) => !this.env.disk.exists(`${root}/${name}`));
  }

  private upload({ root, name, sealed }: Request<'upload'>): boolean {
    if (root !== this.active.id) return false;
    this.env.disk.save(`${root}/${name}`, sealed);
    this.config.report({ type: 'uploaded', root });
    return true;
  }

  private saveManifest({ root, image, manifest }: Request<'saveManifest'>): boolean {
    if (root !== this.active.id) return false;
    this.active.manifests[image] = manifest;
    this.save();
    const missing = this.missingIn(root, manifest.names).length;
    this.config.report({ type: 'published', root, image, manifest, missing });
    return true;
  }

  private getChunk({ root: id, name }: Request<'getChunk'>): object {
    const root = this.roots.find((one) => one.id === id);
    if (root === undefined) return {};
    if (root.status === 'expired' && !root.hasAlarm) {
      root.hasAlarm = true;
      this.save();
      this.config.report({ type: 'alarm', root: id });
    }
    const file = `${id}/${name}`;
    if (!this.reads.has(file)) {
      this.reads.set(file, new LaterReply());
      if (this.reads.size <= this.config.maxReads) this.read(file);
      else this.queue.push(file);
      this.config.report({ type: 'read', root: id });
    }
    return this.reads.get(file)!;
  }

  private read(file: string): void {
    this.env.setTimer(READ_MS, () => {
      this.reads.get(file)!.answer({ sealed: this.env.disk.read(file) });
      this.reads.delete(file);
      const next = this.queue.shift();
      if (next !== undefined) this.read(next);
    });
  }

  /**
   * Starts a new active root. The previous active root is retired, the retired root expires after
   * its images have been copied, and old expired roots are deleted.
   */
  private rotate(): void {
    const { env, config } = this;
    const next = newRoot(this.active.id + 1);
    const isQuiet = ({ id }: Root): boolean => next.id - id >= 2 + QUIET_ROTATIONS;
    const deleted = this.roots.filter((root) => isQuiet(root) && this.mayDelete(root));
    for (const root of this.roots) {
      if (root.status === 'retired') this.copyImages(root, next);
      root.status = root.status === 'active' ? 'retired' : 'expired';
    }
    this.roots = [next, ...this.roots.filter((root) => !deleted.includes(root))];
    this.save();
    for (const { id } of deleted) config.report({ type: 'deleted', root: id });
    const prefixes = this.roots.map(({ id }) => `${id}/`);
    for (const file of env.disk.list()) {
      if (file !== 'roots' && !prefixes.some((one) => file.startsWith(one))) env.disk.remove(file);
    }
    env.setTimer(config.rotateMs, () => this.rotate());
  }

  /** Copies the manifests and their chunks. Chunks without a manifest are left behind. */
  private copyImages(from: Root, to: Root): void {
    const { disk } = this.env;
    Object.assign(to.manifests, from.manifests);
    for (const name of new Set(Object.values(from.manifests).flatMap(({ names }) => names))) {
      const sealed = disk.read(`${from.id}/${name}`);
      if (sealed !== undefined) disk.save(`${to.id}/${name}`, sealed);
    }
  }

  private save(): void {
    this.env.disk.save('roots', JSON.stringify(this.roots));
    const roots = this.roots.map(({ id, status, hasAlarm, manifests }) => {
      return { id, status: hasAlarm ? 'alarm' : status, images: Object.keys(manifests).length };
    });
    this.env.show({ roots });
  }
}

function newRoot(id: number): Root {
  return { id, status: 'active', hasAlarm: false, manifests: {} };
}
