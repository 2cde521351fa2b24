/**
 * The origin, which stores chunks and manifests durably in generations called roots. It collects
 * garbage by copying all published images to a new root, one chunk at a time, and later deleting
 * the old root.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import type { Manifest, OriginService } from './contract.ts';

/** A generation of chunks and manifests. */
export interface Root {
  readonly id: number;
  /**
   * Only the active root accepts writes. A retired root is read-only, and its images are being
   * copied to the active root. When that is done it expires, and a read from it raises an alarm.
   */
  status: 'active' | 'retired' | 'expired';
  /** True if the root was read after it had expired. Such a root is never deleted automatically. */
  hasAlarm: boolean;
  manifests: Record<string, Manifest>;
  /** The images that were deleted while this root was active. It accepts no manifest for them. */
  deleted?: string[];
}

/** The events that the origin reports to the invariants. */
export type OriginEvent =
  | { readonly type: 'uploaded' | 'read'; readonly root: number }
  | { readonly type: 'alarm' | 'copied'; readonly root: number }
  /** A root was deleted. `lost` lists its images that no other root has. */
  | { readonly type: 'deleted'; readonly root: number; readonly lost: readonly string[] }
  /** A manifest was saved. `missing` is the number of its chunks that the root does not have. */
  | {
      readonly type: 'published';
      readonly root: number;
      readonly image: string;
      readonly manifest: Manifest;
      readonly missing: number;
    };

export interface OriginConfig {
  /** The interval at which the origin starts a new root (generation of storage), in ms. */
  readonly rotateMs: number;
  /** The maximum number of chunk reads that the origin runs concurrently. Further reads wait. */
  readonly maxReads: number;
  readonly report: (event: OriginEvent) => void;
}

type Request<Method extends keyof OriginService> = Parameters<OriginService[Method]>[0];

/** The crash point after each step of copying an image to the active root. */
export const AFTER_COPY = 'collector:copied';

/** The file with the result of each request to delete an image, by the request's ID. */
const DELETIONS = 'deletions';

const READ_MS = 10;
const COPY_MS = 5;
/** The number of root rotations without a read after which an expired root is deleted. */
const QUIET_ROTATIONS = 2;

export class Origin {
  protected readonly env: Env;
  private readonly config: OriginConfig;
  /** All roots that have not been deleted, newest first. The first one is the active root. */
  private roots: Root[];
  /**
   * The reply for each queued or running disk read, by file name. Concurrent requests for the same
   * chunk share one read.
   */
  private readonly reads = new Map<string, LaterReply>();
  private readonly queue: string[] = [];
  /** For each unsaved chunk or image, the roots that were retired before a write of it arrived. */
  private readonly missedRoots = new Map<string, Set<number>>();
  /** The number of rotations to skip, so that a slow publisher can finish. */
  private postponed = 0;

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
        const root = this.roots.find(({ manifests }) => Object.hasOwn(manifests, image));
        return { root: root?.id, manifest: root?.manifests[image] };
      },
      getChunk: (request: Request<'getChunk'>) => this.getChunk(request),
      deleteImage: (request: Request<'deleteImage'>) => ({ isDeleted: this.deleteOnce(request) }),
    });
    this.save();
    env.setTimer(config.rotateMs, () => this.rotate());
    this.copySoon();
  }

  /** Called for an expired root that is due for deletion. Returns false to keep the root. */
  protected mayDelete(root: Root): boolean {
    return !root.hasAlarm;
  }

  /**
   * Returns the images that must still be copied out of the retired root. This is derived from the
   * durable state, so that copying resumes after a crash.
   */
  protected imagesToCopy(retired: Root): string[] {
    return Object.keys(retired.manifests).filter(
      (image) => !Object.hasOwn(this.active.manifests, image),
    );
  }

  private get active(): Root {
    return this.roots[0]!;
  }

  private missingIn(root: number, names: readonly string[]): string[] {
    return names.filter((name) => !this.env.disk.exists(`${root}/${name}`));
  }

  /**
   * Returns true if `root` still accepts the write of a chunk or image. A publisher starts again
   * after each rejection, and would never finish if it needed longer than `rotateMs`. The origin
   * therefore postpones its rotation when it rejects an item again, for twice as long each time.
   */
  private admit(root: number, item: string): boolean {
    if (root === this.active.id) {
      this.missedRoots.delete(item);
      return true;
    }
    const missed = this.missedRoots.get(item) ?? new Set<number>();
    if (missed.size > 0 && !missed.has(root)) {
      this.postponed = Math.max(this.postponed, (this.active.id - root) * 2 ** (missed.size + 1));
    }
    this.missedRoots.set(item, missed.add(root));
    return false;
  }

  private upload({ root, name, sealed }: Request<'upload'>): boolean {
    if (!this.admit(root, name)) return false;
    this.env.disk.save(`${root}/${name}`, sealed);
    this.config.report({ type: 'uploaded', root });
    return true;
  }

  protected saveManifest({ root, image, manifest }: Request<'saveManifest'>): boolean {
    if (!this.admit(root, image)) return false;
    if (this.active.deleted?.includes(image) === true) {
      // The request may be a late copy from before the deletion. A publisher that is still waiting
      // starts again, and needs a new root for that.
      this.startRoot();
      return false;
    }
    this.active.manifests = { ...this.active.manifests, [image]: manifest };
    this.save();
    const missing = this.missingIn(root, manifest.names).length;
    this.config.report({ type: 'published', root, image, manifest, missing });
    return true;
  }

  /** Executes a deletion once, so that a late copy spares an image that was published again. */
  private deleteOnce({ image, id }: Request<'deleteImage'>): boolean {
    if (id === undefined) return this.deleteImage(image);
    const results = new Map(this.env.disk.load<[string, boolean][]>(DELETIONS, []));
    if (!results.has(id)) {
      results.set(id, this.deleteImage(image));
      this.env.disk.save(DELETIONS, JSON.stringify([...results]));
    }
    return results.get(id)!;
  }

  /**
   * Deletes an image's manifest from every root, and returns false if no root has it. The chunks
   * stay, because other images may share them and nothing counts references (§3.4). Those that no
   * other image uses are not copied again, so they disappear with their roots.
   */
  protected deleteImage(image: string): boolean {
    const roots = this.roots.filter(({ manifests }) => Object.hasOwn(manifests, image));
    if (roots.length === 0) return false;
    for (const { manifests } of roots) delete manifests[image];
    (this.active.deleted ??= []).push(image);
    this.save();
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

  private rotate(): void {
    this.env.setTimer(this.config.rotateMs, () => this.rotate());
    if (this.postponed > 0) this.postponed--;
    else this.startRoot();
  }

  /**
   * Starts a new active root, and moves each older root one stage further. The active root is
   * retired, the retired root expires, and roots that expired long enough ago are deleted. Does
   * nothing while images are still being copied.
   */
  private startRoot(): void {
    const { env, config } = this;
    if (this.nextImage() !== undefined) return;
    const next = newRoot(this.active.id + 1);
    const isQuiet = ({ id }: Root): boolean => next.id - id >= 2 + QUIET_ROTATIONS;
    const deleted = this.roots.filter((root) => isQuiet(root) && this.mayDelete(root));
    for (const root of this.roots) root.status = root.status === 'active' ? 'retired' : 'expired';
    this.roots = [next, ...this.roots.filter((root) => !deleted.includes(root))];
    this.save();
    for (const { id, manifests } of deleted) {
      const isLost = (image: string): boolean =>
        !this.roots.some((one) => Object.hasOwn(one.manifests, image));
      config.report({ type: 'deleted', root: id, lost: Object.keys(manifests).filter(isLost) });
    }
    const prefixes = this.roots.map(({ id }) => `${id}/`);
    for (const file of env.disk.list()) {
      if (file !== 'roots' && file !== DELETIONS && !prefixes.some((one) => file.startsWith(one)))
        env.disk.remove(file);
    }
    this.copySoon();
  }

  private nextImage(): string | undefined {
    const retired = this.roots[1];
    return retired && this.imagesToCopy(retired)[0];
  }

  private copySoon(): void {
    if (this.nextImage() !== undefined) this.env.setTimer(COPY_MS, () => this.copyStep());
  }

  /**
   * Copies one chunk of an image from the retired root to the active root, or the image's manifest
   * once all its chunks are there. Chunks that no manifest lists are left behind.
   */
  private copyStep(): void {
    const { env, active } = this;
    const image = this.nextImage();
    if (image === undefined) return;
    const retired = this.roots[1]!;
    const manifest = retired.manifests[image]!;
    const missing = this.missingIn(active.id, manifest.names);
    const name = missing.find((one) => env.disk.exists(`${retired.id}/${one}`));
    if (name === undefined) {
      active.manifests = { ...active.manifests, [image]: manifest };
      this.save();
      this.config.report({ type: 'copied', root: active.id });
    } else {
      env.disk.save(`${active.id}/${name}`, env.disk.read(`${retired.id}/${name}`)!);
    }
    env.point(AFTER_COPY);
    this.copySoon();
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
