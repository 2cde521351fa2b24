/** Splits source code into coloured pieces. The tokens of Go are close enough to JavaScript's. */
import jsTokens, { type Token } from 'js-tokens';

export interface Piece {
  readonly text: string;
  /** The class that the course's editor gives such a token, if any. */
  readonly style: string | undefined;
}

const COMMON = 'break case const continue default else for if import interface return switch var';

const KEYWORDS = {
  go: new Set(`${COMMON} chan defer func go map nil package range select struct type`.split(' ')),
  javascript: new Set(
    [
      `${COMMON} as async await catch class delete do export extends finally function implements`,
      'in instanceof let new null of private readonly static this throw try typeof void',
      'while yield',
    ].flatMap((words) => words.split(' ')),
  ),
};

/** Returns the pieces of each line. */
export function colouredLines(path: string, lines: readonly string[]): Piece[][] {
  const keywords = KEYWORDS[path.endsWith('.go') ? 'go' : 'javascript'];
  const coloured: Piece[][] = [[]];
  let isProperty = false;
  for (const token of jsTokens(lines.join('\n'))) {
    const style = isProperty ? undefined : styleOf(token, keywords);
    isProperty = token.value === '.' || token.value === '?.';
    for (const [i, text] of token.value.split('\n').entries()) {
      if (i > 0) coloured.push([]);
      coloured.at(-1)!.push({ text, style });
    }
  }
  return coloured;
}

function styleOf({ type, value }: Token, keywords: ReadonlySet<string>): string | undefined {
  if (type.endsWith('Comment')) return 'tok-comment';
  if (/String|Template|RegularExpression/.test(type)) return 'tok-string';
  if (type === 'NumericLiteral' || value === 'true' || value === 'false') return 'tok-number';
  if (keywords.has(value)) return 'tok-keyword';
  return /^[A-Z][a-z]/.test(value) ? 'tok-typeName' : undefined;
}
