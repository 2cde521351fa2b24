/** Finds the lines of fields and syntax errors in JSON, which `JSON.parse` does not report. */
import stripJsonComments from 'strip-json-comments';

/** Matches a string, a run of the characters of numbers and keywords, or any other character. */
const TOKEN = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|[\w.+-]+|[^ \t\r\n]/g;

/** The kind of token that the grammar allows next. */
type Expected = 'value' | 'name' | 'colon' | 'separator';

/** Replaces comments and trailing commas with spaces, so that all positions stay the same. */
export function withoutComments(text: string): string {
  return stripJsonComments(text, { trailingCommas: true });
}

/** Returns the line of the first syntax error in a text that `JSON.parse` has rejected. */
export function lineOfSyntaxError(text: string): number {
  return lineAt(text, scan(text, () => {}) ?? text.trimEnd().length);
}

/**
 * Returns the line on which the value of a field starts. If the field is missing, returns the line
 * of the closest enclosing field, or undefined if there is none.
 */
export function lineOfField(text: string, field: readonly PropertyKey[]): number | undefined {
  let found: number | undefined;
  scan(text, (path, offset) => {
    if (path.length > 0 && path.every((part, i) => part === field[i])) found = offset;
  });
  return found === undefined ? undefined : lineAt(text, found);
}

/** Calls `visit` at the start of each value. Returns the offset of the first invalid token. */
function scan(
  text: string,
  visit: (path: readonly (string | number)[], offset: number) => void,
): number | undefined {
  // One entry per open bracket: an index for an array, or a field name for an object.
  const path: (string | number)[] = [];
  let expected: Expected = 'value';
  let previous = '';
  for (const { 0: token, index: offset } of withoutComments(text).matchAll(TOKEN)) {
    const position = path.at(-1);
    const closing = position === undefined ? '' : typeof position === 'number' ? ']' : '}';
    if (token === closing && (expected === 'separator' || previous === '[' || previous === '{')) {
      path.pop();
      expected = 'separator';
    } else if (expected === 'separator' && token === ',' && position !== undefined) {
      if (typeof position === 'number') path[path.length - 1] = position + 1;
      expected = typeof position === 'number' ? 'value' : 'name';
    } else if (expected === 'name' && token.startsWith('"') && isScalar(token)) {
      path[path.length - 1] = JSON.parse(token) as string;
      expected = 'colon';
    } else if (expected === 'colon' && token === ':') {
      expected = 'value';
    } else if (expected === 'value' && (token === '[' || token === '{' || isScalar(token))) {
      visit(path, offset);
      if (token === '[' || token === '{') path.push(token === '[' ? 0 : '');
      expected = token === '[' ? 'value' : token === '{' ? 'name' : 'separator';
    } else {
      return offset;
    }
    previous = token;
  }
  return undefined;
}

function isScalar(token: string): boolean {
  try {
    JSON.parse(token);
    return true;
  } catch {
    return false;
  }
}

function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
