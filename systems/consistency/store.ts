import type { Env } from '../../sim/index.ts';

/** A written value with its timestamp. The writer's name breaks ties between equal times. */
export interface Version {
  readonly key: string;
  readonly value: string;
  /** The write's Lamport timestamp, or its log index in the registers that use a single log. */
  readonly time: number;
  readonly writer: string;
}

/**
 * Returns true if `version` has a later timestamp than `other`, or if `other` is undefined. Ties
 * are broken by the writer's name, so that all replicas choose the same version.
 */
export function isNewer(version: Version, other: Version | undefined): boolean {
  if (other === undefined) return true;
  return version.time === other.time ? version.writer > other.writer : version.time > other.time;
}

/** The current version of each key at one replica. */
export class Store {
  readonly versions: Map<string, Version> = new Map();
  private readonly env: Env;

  constructor(env: Env) {
    this.env = env;
  }

  valueOf(key: string): string | null {
    return this.versions.get(key)?.value ?? null;
  }

  /** Stores a version unless the key has a newer one ("last writer wins"). */
  merge(version: Version): void {
    if (isNewer(version, this.versions.get(version.key))) this.replace(version);
  }

  replace(version: Version): void {
    this.versions.set(version.key, version);
    this.env.show({ stored: { key: version.key, value: version.value } });
  }
}
