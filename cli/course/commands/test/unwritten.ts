import { relative } from 'node:path';
import type { LabModule } from '../../../../tools/go/build/node-module.ts';
import { findGoStubs } from '../../../../tools/go/build/node-unwritten.ts';
import type { CourseTest } from '../../../../tools/go/course/node-test-suite.ts';
import { notWritten } from '../../../../framework/harness/sweep/other-tests.ts';
import { editionPartName } from '../../../../tools/grade/go/go-scenarios.ts';

/**
 * Names each unwritten part on which one of some tests depends. The tests still run, because the
 * detection can be wrong.
 */
export function unwrittenLines(module: LabModule, tests: readonly CourseTest[]): string[] {
  return findGoStubs(module).flatMap(({ part: current, file, line }) => {
    const part = editionPartName(current, module.edition);
    const isNeededBy = (test: CourseTest): boolean => {
      if (test.part[0] === part[0]) return test.part >= part;
      // Only Raft serves another lab, and lab 4 takes no snapshots before its last part.
      const first = current === '3D' ? editionPartName('4C', module.edition) : part;
      return current.startsWith('3') && test.part >= first;
    };
    if (!tests.some(isNeededBy)) return [];
    return `Some tests may fail, because ${notWritten(part)} (${relative('.', file)}:${line})`;
  });
}
