/**
 * Compiles all mutants of a source file into one instrumented source. Each mutated expression
 * becomes a call `$choose(id, originalValue, ...mutatedValues)`. The code therefore has to be built
 * only once, and a run with the original values shows which mutants would have changed that run.
 */
import { type Node, parseSync, visitorKeys } from 'oxc-parser';

/** One small change to a source file. Its id is its index in the list of mutants. */
export interface Mutant {
  readonly file: string;
  readonly line: number;
  /**
   * A name without a line number, in the form `function: expression -> replacement`. For example,
   * `isQuorum: 2 * servers > size -> >=` replaces `>` with `>=`.
   */
  readonly name: string;
  /** The range of the source that the mutant replaces, and the code that replaces it. */
  readonly edit: { readonly start: number; readonly end: number; readonly code: string };
}

/** Returns a source with one mutant and no instrumentation, as a user could have written it. */
export function mutatedSource(source: string, { edit }: Mutant): string {
  return source.slice(0, edit.start) + edit.code + source.slice(edit.end);
}

/**
 * The replacements for each comparison operator. A mutant of `<`, `<=`, `>` or `>=` differs from
 * the original only if the operands are equal. A mutant of `===` or `!==` differs only if the left
 * operand is smaller, or only if it is larger.
 */
const BOUNDS: Readonly<Record<string, readonly string[]>> = {
  '<': ['<='],
  '<=': ['<'],
  '>': ['>='],
  '>=': ['>'],
  '===': ['<=', '>='],
  '!==': ['<', '>'],
};

const LOOPS = new Set(['ForStatement', 'WhileStatement', 'DoWhileStatement']);
const NAMED = new Set(['FunctionDeclaration', 'MethodDefinition', 'Property']);

/**
 * Returns `source` with all mutation sites instrumented, and with a `$turn()` call in each loop to
 * detect infinite loops.
 * @param mutants the mutants of earlier files. This file's mutants are appended.
 */
export function instrument(file: string, source: string, mutants: Mutant[]): string {
  const sourceText = ({ start, end }: Node): string => source.slice(start, end);

  function written(node: Node, parent: Node | undefined, outer: string): string {
    const within = functionName(node) ?? outer;
    const inner = (child: Node): string => written(child, node, within);
    const choice = (
      right: string,
      wrong: TwoValues['wrong'],
      plain: (is: string) => string,
    ): string => {
      const id = mutants.length;
      const line = source.slice(0, node.start).split('\n').length;
      const was = sourceText(node).replaceAll(/\s+/g, ' ');
      for (const [how, value] of Object.entries(wrong)) {
        const edit = { start: node.start, end: node.end, code: plain(value) };
        mutants.push({ file, line, name: `${within}: ${was} -> ${how}`, edit });
      }
      return `$choose(${id}, ${right}, ${Object.values(wrong).join(', ')})`;
    };

    // Do not mutate arithmetic in template strings, because it only affects messages.
    const two = parent?.type === 'TemplateLiteral' ? undefined : ofTwoValues(node);
    const operand = (name: string): string => `(${sourceText(two!.values[name === 'a' ? 0 : 1]!)})`;
    const withOperands = (is: string): string => `(${is.replaceAll(/\b[ab]\b/g, operand)})`;
    const operands = two?.values.map(inner).join(', ');
    let text =
      two === undefined
        ? spliced(source, node, inner)
        : `((a, b) => ${choice(two.right, two.wrong, withOperands)})(${operands})`;
    const fixed = fixedValues(node, parent);
    if (fixed.length > 0)
      text = choice(text, Object.fromEntries(fixed.map((is) => [is, is])), String);
    if (node.type === 'ExpressionStatement' && !text.startsWith('super(')) {
      const isKept = choice('true', { 'left out': 'false' }, () => '{}');
      text = `{ if (${isKept}) ${text} }`;
    }
    const isTurn = parent !== undefined && LOOPS.has(parent.type) && part(parent, 'body') === node;
    return isTurn ? `{ $turn(); ${text} }` : text;
  }

  return written(parseSync(file, source).program, undefined, file);
}

/** Returns the source of `node` with each child replaced by `sourceText(child)`. */
function spliced(source: string, node: Node, sourceText: (child: Node) => string): string {
  const children = visitorKeys[node.type]!.flatMap((key) => part(node, key) ?? []);
  let [text, at] = ['', node.start];
  for (const child of children.filter(Boolean).toSorted((a, b) => a.start - b.start)) {
    // In a shorthand property such as `{ term }`, key and value cover the same source range.
    if (child.start < at) continue;
    text += source.slice(at, child.start) + sourceText(child);
    at = child.end;
  }
  return text + source.slice(at, node.end);
}

function part(node: Node, key: string): Node | Node[] | undefined {
  return (node as unknown as Record<string, Node | Node[] | undefined>)[key];
}

function functionName(node: Node): string | undefined {
  if (!NAMED.has(node.type)) return undefined;
  if (node.type === 'Property' && !node.value.type.includes('Function')) return undefined;
  const name = (part(node, 'key') ?? part(node, 'id')) as Node | null;
  return name?.type === 'Identifier' ? name.name : undefined;
}

/** An expression of two operands, `a` and `b`, with its mutations keyed by their description. */
interface TwoValues {
  readonly values: readonly Node[];
  readonly right: string;
  readonly wrong: Readonly<Record<string, string>>;
}

function ofTwoValues(node: Node): TwoValues | undefined {
  if (node.type === 'BinaryExpression') {
    const { left, operator, right } = node;
    const given = { values: [left, right], right: `a ${operator} b` };
    if (operator === '+' || operator === '-') return { ...given, wrong: { 'the first': 'a' } };
    const others = hasOrder(right) ? BOUNDS[operator] : undefined;
    return others && { ...given, wrong: Object.fromEntries(others.map((is) => [is, `a ${is} b`])) };
  }
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const [object, name] = [node.callee.object, node.callee.property].map(identifier);
  if (object !== 'Math' || (name !== 'min' && name !== 'max') || node.arguments.length !== 2) {
    return undefined;
  }
  if (node.arguments.some(({ type }) => type === 'SpreadElement')) return undefined;
  const wrong = { 'the first': 'a', 'the second': 'b' };
  return { values: node.arguments, right: `Math.${name}(a, b)`, wrong };
}

function identifier(node: Node): string | undefined {
  return node.type === 'Identifier' ? node.name : undefined;
}

/** Returns false for operands such as `'OK'` or `undefined`, where `<` and `>` make no sense. */
function hasOrder(node: Node): boolean {
  return node.type === 'Literal'
    ? typeof node.value === 'number'
    : identifier(node) !== 'undefined';
}

/**
 * Returns the constants (`true`, `false`) to substitute for a condition, to mimic code that omits
 * the condition. Returns none if the node is not a condition.
 */
function fixedValues(node: Node, parent: Node | undefined): readonly string[] {
  if (parent?.type === 'LogicalExpression' && parent.operator !== '??') {
    return [String(parent.operator === '&&')];
  }
  const isTest =
    parent !== undefined && parent.type !== 'SwitchCase' && part(parent, 'test') === node;
  const isComparison = node.type === 'BinaryExpression' && node.operator in BOUNDS;
  return isTest || isComparison ? ['true', 'false'] : [];
}
