/**
 * Writes all mutants of a source into one text. Where it may go wrong it asks
 * `$choose(id, right, ...wrong)`, so that it is compiled once, and a right run tells which mutants
 * would have made a difference in it.
 */
import { type Node, parseSync, visitorKeys } from 'oxc-parser';

/** One small change of a source. Its id is its place among the others. */
export interface Mutant {
  readonly file: string;
  readonly line: number;
  /** `isQuorum: 2 * servers > size -> >=`: it stays the same when lines move. */
  readonly name: string;
}

/** A comparison that is wrong at its bound, or on one side of it. */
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
 * @param mutants those of other files; the new ones are added
 * @returns the source with all of them, and with `$turn()` in each loop that may lose its end
 */
export function instrument(file: string, source: string, mutants: Mutant[]): string {
  const textOf = ({ start, end }: Node): string => source.slice(start, end);

  function written(node: Node, parent: Node | undefined, outer: string): string {
    const within = functionName(node) ?? outer;
    const inner = (child: Node): string => written(child, node, within);
    const choice = (right: string, wrong: Readonly<Record<string, string>>): string => {
      const id = mutants.length;
      const line = source.slice(0, node.start).split('\n').length;
      const was = textOf(node).replaceAll(/\s+/g, ' ');
      for (const how of Object.keys(wrong)) {
        mutants.push({ file, line, name: `${within}: ${was} -> ${how}` });
      }
      return `$choose(${id}, ${right}, ${Object.values(wrong).join(', ')})`;
    };

    // Sums in a message decide nothing.
    const two = parent?.type === 'TemplateLiteral' ? undefined : ofTwoValues(node);
    let text =
      two === undefined
        ? spliced(source, node, inner)
        : `((a, b) => ${choice(two.right, two.wrong)})(${two.values.map(inner).join(', ')})`;
    const fixed = fixedValues(node, parent);
    if (fixed.length > 0) text = choice(text, Object.fromEntries(fixed.map((is) => [is, is])));
    if (node.type === 'ExpressionStatement' && !text.startsWith('super(')) {
      text = `{ if (${choice('true', { 'left out': 'false' })}) ${text} }`;
    }
    const isTurn = parent !== undefined && LOOPS.has(parent.type) && part(parent, 'body') === node;
    return isTurn ? `{ $turn(); ${text} }` : text;
  }

  return written(parseSync(file, source).program, undefined, file);
}

/** The text of a node with other texts for its children. */
function spliced(source: string, node: Node, textOf: (child: Node) => string): string {
  const children = visitorKeys[node.type]!.flatMap((key) => part(node, key) ?? []);
  let [text, at] = ['', node.start];
  for (const child of children.filter(Boolean).toSorted((a, b) => a.start - b.start)) {
    // In `{ term }` key and value are one text.
    if (child.start < at) continue;
    text += source.slice(at, child.start) + textOf(child);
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

/** What is made of `a` and `b`, and what could be, by how it is told. */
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
  const wrong = { 'the first': 'a', 'the second': 'b' };
  return { values: node.arguments, right: `Math.${name}(a, b)`, wrong };
}

function identifier(node: Node): string | undefined {
  return node.type === 'Identifier' ? node.name : undefined;
}

/** Nobody would ask whether something is less than `'OK'` or `undefined`. */
function hasOrder(node: Node): boolean {
  return node.type === 'Literal'
    ? typeof node.value === 'number'
    : identifier(node) !== 'undefined';
}

/** What a condition comes to if it is forgotten. */
function fixedValues(node: Node, parent: Node | undefined): readonly string[] {
  if (parent?.type === 'LogicalExpression' && parent.operator !== '??') {
    return [String(parent.operator === '&&')];
  }
  const isTest =
    parent !== undefined && parent.type !== 'SwitchCase' && part(parent, 'test') === node;
  const isComparison = node.type === 'BinaryExpression' && node.operator in BOUNDS;
  return isTest || isComparison ? ['true', 'false'] : [];
}
