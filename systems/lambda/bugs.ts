import type { Bug } from '../../framework/authoring/index.ts';
import type { Device } from './contract.ts';
import { Origin, type Root } from './origin.ts';
import { Publisher, type SealedImage } from './publisher.ts';
import type { LambdaLayers } from './reference.ts';
import { Worker } from './worker.ts';
import { FOUR_OF_FIVE, Zone } from './zone.ts';

class TrustingWorker extends Worker {
  protected override readLocal(name: string): string | undefined {
    return this.env.disk.read(name) as string | undefined;
  }
}

class RememberingPublisher extends Publisher {
  private readonly uploaded = new Set<string>();

  protected override async upload(
    root: number,
    sealed: SealedImage,
    names: string[],
  ): Promise<boolean> {
    const unsent = names.filter((name) => !this.uploaded.has(name));
    const isSaved = await super.upload(root, sealed, unsent);
    if (isSaved) for (const name of unsent) this.uploaded.add(name);
    return isSaved;
  }
}

class WaitingZone extends Zone {
  protected override isDecided(found: number, missing: number): boolean {
    return found + missing === this.code.data + this.code.parity;
  }
}

class AlarmIgnoringOrigin extends Origin {
  protected override mayDelete(): boolean {
    return true;
  }
}

class ManifestFirstPublisher extends Publisher {
  protected override async store(
    root: number,
    sealed: SealedImage,
    missing: string[],
  ): Promise<boolean> {
    return (await this.saveManifest(root, sealed)) && (await this.upload(root, sealed, missing));
  }
}

class TimestampingPublisher extends Publisher {
  protected override keyOf(chunk: string): string {
    return super.keyOf(`${this.env.now()} ${chunk}`);
  }
}

class UnsaltedPublisher extends Publisher {
  protected override keyOf(chunk: string): string {
    return this.config.crypto.hash(chunk);
  }
}

class UnresumingOrigin extends Origin {
  /** The retired root at the time of the restart. The constructor of `Origin` sets it. */
  declare private forgotten: number | undefined;

  protected override imagesToCopy(retired: Root): string[] {
    if (this.env.incarnation > 1) this.forgotten ??= retired.id;
    return retired.id === this.forgotten ? [] : super.imagesToCopy(retired);
  }
}

class DownloadingWorker extends Worker {
  override async open(image: string): Promise<Device | undefined> {
    const device = await super.open(image);
    for (let i = 0; i < (device?.length ?? 0); i++) await device!.read(i);
    return device;
  }
}

export const bugs: readonly Bug<LambdaLayers>[] = [
  {
    id: 'LB1',
    title: "Chunks from the worker's own cache are not verified",
    guarantee: 'a read returns the published bytes or fails',
    lesson:
      "A chunk can be damaged on the worker's disk after it was first verified. Unless the " +
      'worker checks its hash on every read, decryption returns garbage.',
    scenarios: ['lambda/bad-disks'],
    seam: 'contract',
    layers: {
      makeLambdaWorker: (env, config, makeZone) =>
        new TrustingWorker(env, config, makeZone(env, config, FOUR_OF_FIVE)),
    },
  },
  {
    id: 'LB2',
    title: 'The publisher skips chunks that it has uploaded to an earlier root',
    guarantee: 'all chunks of an image are stored in the same root as its manifest',
    lesson:
      'The origin stores chunks in generations called roots. When it replaces a root, it ' +
      'copies only the chunks that a manifest lists. A chunk that was uploaded to an old root ' +
      'without a manifest is deleted, so the publisher must upload it again.',
    scenarios: ['lambda/root-change'],
    seam: 'contract',
    layers: { makeLambdaPublisher: (...args) => new RememberingPublisher(...args) },
  },
  {
    id: 'LB3',
    class: 'performance',
    title: 'A cache read waits for all five erasure-coded stripes instead of four',
    guarantee: 'a single slow cache server does not delay reads',
    lesson:
      'Any four of the five erasure-coded stripes restore a chunk. A read that waits for all ' +
      'five is delayed by any one slow or failed cache.',
    scenarios: ['lambda/slow-cache'],
    layers: { makeZone: (...args) => new WaitingZone(...args) },
  },
  {
    id: 'LB4',
    title: 'The origin deletes an expired root although it is still being read',
    guarantee: 'a root that is still being read is not deleted',
    lesson:
      'A read of an expired root (an old generation of stored chunks) raises an alarm, because ' +
      'an image still depends on that root. Deleting the root would lose data.',
    scenarios: ['lambda/late-reader'],
    layers: { makeOrigin: (...args) => new AlarmIgnoringOrigin(...args) },
  },
  {
    id: 'LB5',
    title: 'The manifest is saved before the chunks',
    guarantee: "once an image's manifest is saved, the whole image can be read",
    lesson:
      'If the publisher crashes after saving the manifest but before uploading the chunks, the ' +
      'image exists but cannot be read.',
    scenarios: ['lambda/chaos'],
    seam: 'contract',
    layers: { makeLambdaPublisher: (...args) => new ManifestFirstPublisher(...args) },
  },
  {
    id: 'LB6',
    class: 'performance',
    title: 'The encrypted chunks depend on the time of publication',
    guarantee: 'identical chunks are uploaded only once per root (generation of storage)',
    lesson: 'Deduplication needs every step from a file to its ciphertext to be deterministic.',
    scenarios: ['lambda/shared-base'],
    seam: 'contract',
    layers: { makeLambdaPublisher: (...args) => new TimestampingPublisher(...args) },
  },
  {
    id: 'LB7',
    title: "A chunk's encryption key does not depend on the salt",
    guarantee: 'images with different salts share no chunk',
    lesson:
      'Deduplication makes many images depend on the same stored chunk. Images with different ' +
      'salts get separate copies, which limits how many images one lost or damaged chunk can ' +
      'break.',
    scenarios: ['lambda/two-salts'],
    seam: 'contract',
    layers: { makeLambdaPublisher: (...args) => new UnsaltedPublisher(...args) },
  },
  {
    id: 'LB8',
    title: 'The origin does not resume copying a retired root after a crash',
    guarantee: 'garbage collection deletes no published image',
    lesson:
      'The root expires although some of its images were never copied. If a function reads one ' +
      'of them in time, the alarm saves it. Otherwise it is deleted with the root.',
    scenarios: ['lambda/interrupted-collection'],
    layers: { makeOrigin: (...args) => new UnresumingOrigin(...args) },
  },
  {
    id: 'LB9',
    class: 'performance',
    title: 'A worker downloads the whole image before the function starts',
    guarantee: 'the time to start a function does not depend on the size of its image',
    lesson: 'A function reads only a small part of its image, so most of the download is wasted.',
    scenarios: ['lambda/sparse'],
    seam: 'contract',
    layers: {
      makeLambdaWorker: (env, config, makeZone) =>
        new DownloadingWorker(env, config, makeZone(env, config, FOUR_OF_FIVE)),
    },
  },
];
