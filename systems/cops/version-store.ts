import type { Env } from '../../sim/index.ts';
import type { Write } from './messages.ts';

/** The committed versions of one server's keys. The highest version of a key is the visible one. */
export class VersionStore {
  private readonly env: Env;
  private readonly keepMs: number;
  /** The versions of each key, highest first. */
  private readonly versions = new Map<string, Write[]>();

  /** @param keepMs how long a version stays available after a higher one is committed (§5.1) */
  constructor(env: Env, keepMs: number) {
    this.env = env;
    this.keepMs = keepMs;
  }

  /** Returns the given version of a key, or by default the visible one. */
  get(key: string, version?: number): Write | undefined {
    const versions = this.versions.get(key) ?? [];
    return version === undefined ? versions[0] : versions.find((one) => one.version === version);
  }

  add(write: Write): void {
    const { key } = write;
    const visible = this.get(key);
    const isVisible = visible === undefined || write.version > visible.version;
    const others = this.versions.get(key) ?? [];
    this.versions.set(
      key,
      [write, ...others].sort((a, b) => b.version - a.version),
    );
    if (isVisible) this.env.show({ stored: { key, value: write.value } });
    if (visible === undefined) return;
    const replaced = isVisible ? visible : write;
    this.env.setTimer(this.keepMs, () => {
      this.versions.set(
        key,
        this.versions.get(key)!.filter((one) => one !== replaced),
      );
    });
  }
}
