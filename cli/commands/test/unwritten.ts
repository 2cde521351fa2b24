import { relative } from 'node:path';
import type { LabModule } from '../../../framework/go/build/node-module.ts';
import { findGoStubs } from '../../../framework/go/build/node-unwritten.ts';
import type { CourseTest } from '../../../framework/go/course/node-test-suite.ts';
import { notWritten } from '../../../framework/harness/sweep/other-tests.ts';
import { editionPartName } from '../../../tools/grade/go/go-scenarios.ts';

/**
 * Names each unwritten part that is not later in the course than all of some tests. The tests still
 * run, because the detection can be wrong.
 */
export function unwrittenLines(module: LabModule, tests: readonly CourseTest[]): string[] {
  return findGoStubs(module).flatMap(({ part: current, file, line }) => {
    const part = editionPartName(current, module.edition);
    if (tests.every((test) => test.part < part)) return [];
    return `Some tests may fail, because ${notWritten(part)} (${relative('.', file)}:${line})`;
  });
}
