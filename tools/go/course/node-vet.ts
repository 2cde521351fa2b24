/** Selects and interprets the checks of `go vet` that `go test` runs before any test. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Toolchain } from '../build/node-toolchain.ts';
import { isTesterFile } from '../build/course-packages.ts';

/** Returns the flags with which `go test` calls `go vet`. They are read from Go's own source. */
export function vetFlags({ root }: Toolchain): string[] {
  const file = path.join(root, 'src/cmd/go/internal/test/test.go');
  const source = readFileSync(file, 'utf8');
  const list = /^var defaultVetFlags = [^]*?^\}/m.exec(source)?.[0] ?? '';
  return [...list.matchAll(/^\s*"(-\w+)",/gm)].map(([, flag]) => flag!);
}

/**
 * Returns vet's findings in the student's files, or undefined if there are none. Findings in the
 * tester are left out, because the course has passed vet with the Go release of its year.
 */
export function vetFindings(messages: string): string | undefined {
  const findings = messages.split('\n').filter((line) => {
    const file = /^(?:\.\/)?(\S+\.go):\d+(:\d+)?: /.exec(line)?.[1];
    return file !== undefined && !isTesterFile(file);
  });
  if (findings.length === 0) return undefined;
  return [...findings, '"go test" runs no test until these findings of "go vet" are fixed.'].join(
    '\n',
  );
}
