import { tmpdir } from 'node:os';
import { deterministicRuntime } from '../../tools/go/course/node-runtime-patches.ts';
import { patchedLibrary } from '../../tools/go/wasm/node-patches.ts';
import {
  compareVersions,
  findToolchain,
  SUPPORTED_GO,
} from '../../tools/go/build/node-toolchain.ts';
import { isUsage } from '../../framework/common/usage-error.ts';

/** The state of the Go installation. Go is optional, so a problem does not fail `doctor`. */
export interface GoCheck {
  readonly version?: string;
  readonly problem?: string;
  /** Set if Go can be used, but is newer than the release that Faultlab is tested with. */
  readonly warning?: string | undefined;
}

/** Checks that Go is installed, and that both sets of Faultlab's runtime patches apply to it. */
export async function checkGo(): Promise<GoCheck> {
  try {
    const toolchain = await findToolchain(tmpdir());
    deterministicRuntime(toolchain);
    patchedLibrary(toolchain);
    return { version: toolchain.version, warning: untestedWarning(toolchain.version) };
  } catch (error) {
    if (!isUsage(error)) throw error;
    return { problem: error.message };
  }
}

/** Returns a warning if a version of Go is newer than the supported one. */
export function untestedWarning(version: string): string | undefined {
  // Every patch release of that version is supported.
  if (compareVersions(version, `${SUPPORTED_GO}.999`) <= 0) return undefined;
  return (
    `${version} is newer than the supported release, Go ${SUPPORTED_GO}. Faultlab's ` +
    'patches apply to it, but if a seed gives different runs, use the supported release.'
  );
}
