/** Finds the lines of fields and syntax errors in JSON, which `JSON.parse` does not report. */
import { parseTree, type Node, type ParseError } from 'jsonc-parser';
import stripJsonComments from 'strip-json-comments';

/** Replaces comments and trailing commas with spaces, so that all positions stay the same. */
export function withoutComments(text: string): string {
  return stripJsonComments(text, { trailingCommas: true });
}

/**
 * Returns the line of the first syntax error in a text that `JSON.parse` has rejected, or undefined
 * if the text is nested too deeply to find it.
 */
export function lineOfSyntaxError(text: string): number | undefined {
  const errors: ParseError[] = [];
  treeOf(withoutComments(text).trimEnd(), errors);
  return errors[0] && lineAt(text, errors[0].offset);
}

/**
 * Returns the line on which the value of a field starts. If the field is missing, returns the line
 * of the closest enclosing field, or undefined if there is none.
 */
export function lineOfField(text: string, field: readonly PropertyKey[]): number | undefined {
  let node = treeOf(text);
  let found: Node | undefined;
  for (const key of field) {
    // If a name is repeated, `JSON.parse` takes its last value.
    node =
      node?.type === 'array'
        ? node.children![key as number]
        : node?.children?.findLast(({ children }) => children![0]!.value === key)?.children![1];
    found = node ?? found;
  }
  return found && lineAt(text, found.offset);
}

function treeOf(text: string, errors: ParseError[] = []): Node | undefined {
  try {
    return parseTree(text, errors);
  } catch {
    // The parser is recursive, so deep nesting overflows the stack.
    return undefined;
  }
}

function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
