import { editionName } from '../../go/build/edition.ts';
import { findModule, type LabModule } from '../../go/build/node-module.ts';
import { readTestSuite, type TestSuite } from '../../go/course/node-test-suite.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';

/**
 * Reads a module's tests, or the clean tests in the folder that `--tests` names.
 * @throws UsageError if the clean tests belong to another edition
 */
export function suiteOf(module: LabModule, testsFolder: string | undefined): TestSuite {
  const clean = testsFolder === undefined ? undefined : findModule(testsFolder);
  if (
    clean !== undefined &&
    (clean.raft !== module.raft || (clean.edition === 2026) !== (module.edition === 2026))
  ) {
    throw new UsageError(
      `--tests: ${testsFolder} is the edition of ${editionName(clean.edition)}, but the solution ` +
        `is written for ${editionName(module.edition)}`,
    );
  }
  return readTestSuite(module, clean);
}
