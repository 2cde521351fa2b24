/** Temporary folders for the Go tests. Vitest calls {@link teardown} after the last test. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

// The tests run in threads, so they have the same process ID as the teardown.
const parent = path.join(tmpdir(), `faultlab-go-${process.pid}`);

/** Creates an empty folder that lasts until all tests have ended. */
export function temporaryFolder(): string {
  mkdirSync(parent, { recursive: true });
  return mkdtempSync(parent + path.sep);
}

export function teardown(): void {
  rmSync(parent, { recursive: true, force: true });
}
