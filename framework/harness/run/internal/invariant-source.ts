/** Reads from the source of a user's invariant what its calls do not show. */
import { parseExpressionAt } from 'acorn';
import { outerRoots } from '../../../common/javascript/variable-changes.ts';

/** Matches the prefix that Vitest gives to an imported name. */
const IMPORT_PREFIX = /\b__vi\w*_import_\d+__\./g;

/**
 * Returns a variable from outside a function that it appears to change.
 * @param source the text of a function or a method
 */
export function changedOuterVariable(source: string): string | undefined {
  const code = source.replaceAll(IMPORT_PREFIX, '');
  for (const expression of [`(${code})`, `({${code}})`]) {
    try {
      const tree = parseExpressionAt(expression, 0, {
        ecmaVersion: 'latest',
        allowImportExportEverywhere: true,
        checkPrivateFields: false,
      });
      return outerRoots(tree).find((root) => root.type === 'Identifier')?.name;
    } catch {
      // A method parses only inside an object, and a bound function has no source at all.
    }
  }
  return undefined;
}
