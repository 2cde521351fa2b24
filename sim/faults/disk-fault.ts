import type { DiskEffect } from '../disk/disk-effect.ts';
import type { DiskStore } from '../disk/disk-store.ts';
import { hashString } from '../kernel/digest.ts';
import { derive, scale } from '../random/bits.ts';
import type { FaultBase, FaultSite, Lift } from './fault-kind.ts';
import { nodesOf, type NodeTarget } from './target.ts';

export interface DiskFault extends FaultBase {
  readonly node: NodeTarget;
}

/** Applies an effect to the disk of every node that the action targets, once per shared disk. */
export function overDisks(
  site: FaultSite,
  action: DiskFault,
  effectOf: (disk: DiskStore) => DiskEffect,
): Lift {
  const disks = new Set(nodesOf(action.node).map((id) => site.disk(id)));
  const changes = (): void => site.matched(action.id);
  const lifts = [...disks].map((disk) => disk.overlay(observed(effectOf(disk), changes)));
  return () => {
    for (const lift of lifts) lift();
  };
}

/**
 * Wraps a fault's disk effect so that `changes` is called whenever the fault delays an fsync, fails
 * an access or damages a read.
 */
function observed(effect: DiskEffect, changes: () => void): DiskEffect {
  const { serviceFactor } = effect;
  return {
    ...(serviceFactor === undefined ? {} : { serviceFactor }),
    extraFsyncUs() {
      const extraUs = effect.extraFsyncUs?.() ?? 0;
      if (extraUs > 0) changes();
      return extraUs;
    },
    errorOf(access, grows) {
      const error = effect.errorOf?.(access, grows);
      if (error !== undefined) changes();
      return error;
    },
    fillsWith(writePart) {
      const fills = effect.fillsWith?.(writePart) === true;
      if (fills) changes();
      return fills;
    },
    flushes: (ops) => effect.flushes?.(ops),
    seen(file, content, version) {
      const seen = effect.seen?.(file, content, version) ?? content;
      if (seen !== content) changes();
      return seen;
    },
  };
}

export interface DamageDecisions {
  /**
   * Returns undefined if this version of the file is intact. Otherwise returns a 32-bit number that
   * determines the damage. The same arguments always give the same result.
   */
  of(file: string, version: number): number | undefined;
}

/** Creates the damage decisions for one action and one disk, all derived from a single draw. */
export function drawDamage(
  { streams }: FaultSite,
  { id, ppm }: FaultBase & { readonly ppm: number },
  disk: DiskStore,
): DamageDecisions {
  const draw = streams.once(`fault/${id}/${disk.name}`).uint32();
  return {
    of(file, version) {
      const lot = derive(draw, hashString(file), version);
      return scale(lot, 1_000_000) < ppm ? derive(lot, 1) : undefined;
    },
  };
}
