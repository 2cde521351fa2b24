/** What stands at the top level of a file in Go. */
interface Declaration {
  readonly kind: string;
  /** What it declares; of a method: its type. */
  readonly names: readonly string[];
  readonly text: string;
  /** The same without comments and texts. */
  readonly code: string;
}

const COMMENT_OR_TEXT = /\/\/.*|\/\*[^]*?\*\/|`[^`]*`|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/g;

const BEGINNING = /^\s*(package|import|const|var|type|func)\b/;

/** The name that a file gives to its package. */
export function packageOf(text: string): string | undefined {
  return declarationsIn(text).find(({ kind }) => kind === 'package')?.names[0];
}

/**
 * A file with nothing but the declarations of some names, and the imports that they need.
 * @returns undefined if it declares none of them
 */
export function withOnly(names: ReadonlySet<string>, text: string): string | undefined {
  const all = declarationsIn(text);
  const kept = all.filter(
    (one) => !['package', 'import'].includes(one.kind) && one.names.some((name) => names.has(name)),
  );
  if (kept.length === 0) return undefined;
  const used = new Set(kept.flatMap(({ code }) => code.match(/\w+(?=\.)/g) ?? []));
  const imports = all
    .filter(({ kind }) => kind === 'import')
    .flatMap((one) => [...one.text.matchAll(/^(?:\s*import)?[\s(]*?((\w+ +)?"([^"]+)")/gm)])
    // The course's folders end in a digit, and their packages do not.
    .filter(([, , alias, path = '']) => {
      const last = path.split('/').at(-1)!;
      return alias === undefined
        ? used.has(last) || used.has(last.replace(/1$/, ''))
        : used.has(alias.trim());
    })
    .map(([, line]) => `import ${line}`);
  return [`package ${packageOf(text)}`, ...imports, ...kept.map((one) => one.text), ''].join('\n');
}

function declarationsIn(text: string): Declaration[] {
  const lines = text.split('\n');
  const blanked = text.replace(COMMENT_OR_TEXT, (found) => found.replace(/[^\n]/g, ' '));
  const found: { kind: string; from: number; outer: string[] }[] = [];
  const codes = blanked.split('\n');
  let depth = 0;
  for (const [at, code] of codes.entries()) {
    const kind = depth === 0 ? BEGINNING.exec(code)?.[1] : undefined;
    if (kind !== undefined) found.push({ kind, from: at, outer: [] });
    if (depth <= 1) found.at(-1)?.outer.push(code);
    depth += code.replace(/[^([{]/g, '').length - code.replace(/[^)\]}]/g, '').length;
  }
  return found.map(({ kind, from, outer }, i) => {
    const to = found[i + 1]?.from;
    return {
      kind,
      names: namesIn(kind, outer),
      text: lines.slice(from, to).join('\n'),
      code: codes.slice(from, to).join('\n'),
    };
  });
}

/** @param lines those of a declaration that are within one bracket at most */
function namesIn(kind: string, [first = '', ...others]: readonly string[]): string[] {
  const head = first.replace(BEGINNING, '').trim();
  if (kind === 'func') return /^(?:\(\s*(?:\w+\s+)?\*?)?(\w+)/.exec(head)?.slice(1) ?? [];
  const lines = head.startsWith('(') ? [head.slice(1), ...others] : [head];
  return lines.flatMap((line) => /^\s*(\w+(?:\s*,\s*\w+)*)/.exec(line)?.[1]?.match(/\w+/g) ?? []);
}
