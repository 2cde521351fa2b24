/**
 * Rewrites a bundle so that it reports its reads and steps to the `Frame` of the running function.
 * The new code evaluates the same expressions in the same order, awaits nothing more, and keeps
 * every line number.
 */
import { parse } from 'acorn';
import type * as Js from 'acorn';
import type { SiteKind } from '../../../definitions/recording/recording.ts';
import { Declarations } from './declarations.ts';
import { RECORDER } from './error-messages.ts';
import { COMPARE } from './operands.ts';
import type { SiteTable } from './site-table.ts';
import * as syntax from '../../../common/javascript/syntax.ts';

/** Matches the names that the bundler adds. */
const BUNDLER_NAME = /^(__|import_|require_|init_|\w+_exports\b|module\.exports = __)/;

const quote = (value: unknown): string => JSON.stringify(value) ?? 'void 0';

/** A function that is being rewritten, or the top level. */
interface Body {
  /** The variable that holds the function's frame. */
  readonly frame: string;
  /** The name of the innermost named function. */
  readonly within: string;
  readonly variables: ReadonlySet<string>;
  /** The number of recorded expressions around the one that is being rewritten. */
  nesting: number;
}

/**
 * Returns the instrumented code, and adds its sites to the table.
 * @param parsed the code with spaces in place of any statements that are only to be copied
 * @throws SyntaxError if the parser does not know the code's syntax
 */
export function instrument(code: string, table: SiteTable, parsed: string = code): string {
  const program = parse(parsed, {
    ecmaVersion: 'latest',
    locations: true,
    preserveParens: true,
    allowAwaitOutsideFunction: true,
    allowReturnOutsideFunction: true,
  });
  return new Rewriter(code, table).body(program, '', [], `${RECORDER}.top()`);
}

class Rewriter {
  private readonly code: string;
  private readonly table: SiteTable;
  private readonly scopes: Body[] = [];
  private readonly declarations = new Declarations();
  /** Expressions whose truth decides a branch. */
  private readonly tests = new Set<Js.Node>();
  /** Calls whose result is not used. */
  private readonly commands = new Set<Js.Node>();
  /** Declarators that make their variable undefined. */
  private readonly unset = new Set<Js.Node>();
  private readonly callSites = new Map<Js.Node | undefined, number>();

  constructor(code: string, table: SiteTable) {
    this.code = code;
    this.table = table;
  }

  /** Rewrites a program or a function's body. `enter` is the code that creates its frame. */
  body(node: Js.AnyNode, within: string, parameters: readonly string[], enter: string): string {
    const frame = `${RECORDER}${this.scopes.length}`;
    const variables = new Set([...parameters, ...syntax.declaredNames(node)]);
    this.scopes.push({ frame, within, variables, nesting: 0 });
    const rewritten = (rewrite: () => string): string =>
      `const ${frame}=${enter};${this.declarations.inFunction(frame, variables, rewrite)}`;
    let text: string;
    if (node.type === 'Program' || node.type === 'BlockStatement') {
      const start = node.body.find((one) => !('directive' in one))?.start ?? node.end;
      const directives = this.code.slice(node.type === 'Program' ? 0 : node.start, start);
      text = `${directives};${rewritten(() => this.spliced(node, start))}`;
    } else {
      text = `{${rewritten(() => `return ${this.step('return', 'return', node, node)}`)}}`;
    }
    this.scopes.pop();
    return text;
  }

  private get scope(): Body {
    return this.scopes.at(-1)!;
  }

  private emit(node: Js.AnyNode, parent?: Js.AnyNode): string {
    // The bundler's getters for exports are mapped to the first line of the user's file.
    const isExport =
      node.type === 'CallExpression' && this.code.startsWith('__export(', node.start);
    if (isExport || /Pattern$|^With/.test(node.type)) return this.source(node);
    if (syntax.isFunction(node)) return this.function(node, parent);
    if (this.tests.delete(node)) return this.step('test', 'condition', node, node, this.text(node));
    this.markChildren(node);
    if (parent !== undefined && syntax.isReference(node, parent)) return this.reference(node);
    if (parent?.type !== 'ChainExpression' && syntax.canShortCircuit(node))
      return this.spliced(node);
    if (!this.table.isOwn(node)) return this.spliced(node);
    return this.expression(node) ?? this.statement(node) ?? this.spliced(node);
  }

  /** Rewrites only the inner parts of a target or a callee. */
  private reference(node: Js.AnyNode): string {
    if (node.type === 'ChainExpression') return this.spliced(node.expression);
    if (node.type !== 'ParenthesizedExpression') return this.spliced(node);
    const { expression } = node;
    const inner = syntax.isFunction(expression)
      ? this.emit(expression)
      : this.reference(expression);
    return this.replaced(node, expression, inner);
  }

  private markChildren(node: Js.AnyNode): void {
    if ('test' in node && node.test && node.type !== 'SwitchCase') this.markTest(node.test);
    if (node.type !== 'ExpressionStatement' && node.type !== 'AwaitExpression') return;
    let inner: Js.AnyNode = node.type === 'AwaitExpression' ? node.argument : node.expression;
    while (inner.type === 'UnaryExpression') inner = inner.argument;
    this.commands.add(inner.type === 'ChainExpression' ? inner.expression : inner);
  }

  private markTest(test: Js.Expression): void {
    const node = syntax.withoutParentheses(test);
    if (node.type === 'LogicalExpression' && node.operator !== '??') {
      this.markTest(node.left);
      this.markTest(node.right);
    } else if (!isComparison(node) && node.type !== 'Literal') {
      this.tests.add(test);
    }
  }

  private expression(node: Js.AnyNode): string | undefined {
    if (isComparison(node)) return this.comparison(node);
    if (node.type === 'Identifier') return this.variable(node);
    if (node.type === 'Literal') return this.enumMember(node);
    if (node.type === 'MemberExpression') return this.member(node);
    if (node.type === 'AssignmentExpression') return this.assignment(node, node.left);
    if (node.type === 'UpdateExpression') return this.assignment(node, node.argument);
    if (node.type === 'UnaryExpression' && node.operator === 'delete') {
      const { argument } = node;
      return argument.type === 'MemberExpression' ? this.assignment(node, argument) : undefined;
    }
    if (node.type === 'CallExpression' || node.type === 'NewExpression') return this.call(node);
    if (node.type === 'ThisExpression') return `${this.scope.frame}.self(this)`;
    if (node.type === 'ObjectExpression') {
      const literal = this.record('literal', [], () => this.spliced(node));
      return syntax.usesItself(node) ? `${this.scope.frame}.self(${literal})` : literal;
    }
    if (node.type === 'Property') return this.property(node);
    // Field initializers share the frame of the code around the class, and must not reset it.
    if (node.type === 'ClassBody') return this.nested(() => this.spliced(node));
    if (node.type === 'PropertyDefinition') return this.field(node);
    return node.type === 'AwaitExpression' ? this.await(node) : undefined;
  }

  private statement(node: Js.AnyNode): string | undefined {
    if (node.type === 'VariableDeclarator') return this.declaration(node);
    if (node.type === 'VariableDeclaration' && node.kind === 'let')
      for (const one of node.declarations) if (!one.init) this.unset.add(one);
    if (node.type === 'BlockStatement')
      return this.declarations.inBlock(syntax.blockNames(node.body), () => this.spliced(node));
    if (node.type === 'ReturnStatement' || node.type === 'ThrowStatement') {
      const { argument } = node;
      if (!argument) {
        // In an async generator, `return undefined` would take one microtask more than `return`.
        const step = `${this.scope.frame}.pass(${this.site('return', node)},${this.mark()})`;
        return `{${step};${this.source(node)}}`;
      }
      return this.replaced(node, argument, ` ${this.step('return', 'return', node, argument)}`);
    }
    if (node.type === 'CatchClause' && node.param?.type === 'Identifier') {
      const body = `{${this.scope.frame}.caught(${node.param.name});${this.emit(node.body)}}`;
      return this.replaced(node, node.body, body);
    }
    if (node.type !== 'SwitchStatement') return this.loop(node);
    const { discriminant: value } = node;
    return this.replaced(node, value, this.step('value', 'variable', value, value));
  }

  /** Returns the node's code between two offsets, with each child rewritten. */
  private spliced(node: Js.AnyNode, start = node.start, end = node.end): string {
    let text = '';
    let copied = start;
    for (const child of syntax.childrenOf(node)) {
      if (child.start < copied || child.end > end) continue;
      text += this.code.slice(copied, child.start) + this.emit(child, node);
      copied = child.end;
    }
    return text + this.code.slice(copied, end);
  }

  /** Returns the node's rewritten code, with `text` in place of one child. */
  private replaced(node: Js.AnyNode, child: Js.Node, text: string): string {
    return this.spliced(node, node.start, child.start) + text + this.spliced(node, child.end);
  }

  private source({ start, end }: Js.Node): string {
    return this.code.slice(start, end);
  }

  /** Returns a string literal with the node's code as the user wrote it. */
  private text(node: Js.Node): string {
    return quote(this.table.textOf(node));
  }

  /** Returns the line breaks of code that is replaced. */
  private breaks(start: number, end: number): string {
    return this.code.slice(start, end).replace(/[^\n]/g, '');
  }

  private site(kind: SiteKind, node: Js.Node, target?: Js.Node): number {
    return this.table.add(kind, node, this.scope.within, this.table.textOf(node), target);
  }

  private mark(): string {
    return `${this.scope.frame}.${this.scope.nesting === 0 ? 'start' : 'mark'}()`;
  }

  private nested(rewrite: () => string): string {
    this.scope.nesting++;
    const text = rewrite();
    this.scope.nesting--;
    return text;
  }

  /** Returns a call of a frame's method with some constants, the mark, and the operands. */
  private record(method: string, constants: readonly unknown[], operands: () => string): string {
    const args = [...constants, this.mark(), this.nested(operands)];
    return `${this.scope.frame}.${method}(${args.join(',')})`;
  }

  /** Returns code that records `value` as a step of a new site at `node`. */
  private step(
    method: string,
    kind: SiteKind,
    node: Js.Node,
    value: Js.AnyNode,
    ...constants: string[]
  ): string {
    const operand = (): string => `(${this.emit(value)})`;
    if (!this.table.isOwn(node)) return operand();
    return this.record(method, [this.site(kind, node), ...constants], operand);
  }

  private function(node: Js.Function & Js.AnyNode, parent: Js.AnyNode | undefined): string {
    const { body } = node;
    const first =
      body.type === 'BlockStatement' ? body.body.find((s) => !('directive' in s)) : body;
    if (first === undefined || this.table.isForeign(first)) return this.source(node);
    const head = this.code.slice(node.start, body.start);
    const named = syntax.nameNodeOf(node, parent);
    const name =
      named?.type === 'Identifier' ? this.table.textOf(named) : named && syntax.keyName(named);
    const parameters = node.params.flatMap(syntax.boundNames);
    const ids = parameters.map((id) => id.name);
    // The bundler wraps a CommonJS module in a function that belongs to no file.
    if (!this.table.isOwn(node)) return head + this.body(body, '', ids, `${RECORDER}.top()`);
    const within = name ?? this.scope.within;
    const names = parameters.map((id) => this.table.textOf(id));
    const site = this.table.add('function', node, within, `${name ?? ''}(${names.join(', ')})`);
    const isGetter = parent !== undefined && 'kind' in parent && parent.kind === 'get';
    const origin = isGetter ? '"get"' : (this.callSites.get(parent) ?? -1);
    const keys = parameters.map((id) => syntax.keyInPattern(node.params[0]!, id));
    const more = node.params[0]?.type === 'ObjectPattern' ? `,${quote(keys)}` : '';
    const args = `${site},${origin},${quote(ids)},${quote(names)},[${ids.join(',')}]${more}`;
    return head + this.body(body, within, ids, `${this.scope.frame}.enter(${args})`);
  }

  /** Returns the code of a variable's scope, identifier and name, unless it is a global. */
  private place(id: Js.Identifier): string | undefined {
    const scope = BUNDLER_NAME.test(id.name) ? undefined : this.declarations.use(id.name);
    return scope && `${scope},${quote(id.name)},${this.text(id)}`;
  }

  /** Returns the code of a variable's place and value. */
  private binding(id: Js.Identifier): string | undefined {
    const place = this.place(id);
    return place && `${place},${id.name}`;
  }

  private variable(id: Js.Identifier): string | undefined {
    const binding = this.scope.nesting === 0 ? undefined : this.binding(id);
    return binding && `${this.scope.frame}.variable(${binding})`;
  }

  /** The bundler replaces a member of an enum with its value, and puts the name in a comment. */
  private enumMember(node: Js.Literal): string | undefined {
    const name = /^ \/\* (\w+) \*\//.exec(this.code.slice(node.end, node.end + 60))?.[1];
    const { frame, nesting } = this.scope;
    if (name === undefined || nesting === 0) return undefined;
    return `${frame}.variable(${frame}.scope,"",${quote(name)},${this.source(node)})`;
  }

  /** Returns the site that reports an access to a property of undefined, or -1 if there is none. */
  private failureSite(node: Js.MemberExpression): number {
    const isSafe = node.optional || node.object.type === 'ThisExpression';
    return isSafe || !this.table.isOwn(node) ? -1 : this.site('return', node);
  }

  /** Splits `a.b` into `hold(a, "b")` and `object.b`, so that `a` is evaluated only once. */
  private access(node: Js.MemberExpression): [hold: string, place: string] {
    const { object, property, computed, optional } = node;
    const { frame } = this.scope;
    const holder = this.emit(object) + this.breaks(object.end, property.start);
    const key = computed ? `(${this.emit(property)})` : quote(syntax.keyName(property));
    const place = computed ? `[${frame}.key]` : `${optional ? '?.' : '.'}${this.source(property)}`;
    const end = this.breaks(property.end, node.end);
    return [
      `${frame}.hold(${this.failureSite(node)},${holder},${key}${end})`,
      `${frame}.object${place}`,
    ];
  }

  private member(node: Js.MemberExpression): string | undefined {
    const { object, computed, optional } = node;
    const isSkippable = syntax.canShortCircuit(object) || (optional && computed);
    if (object.type === 'Super' || isSkippable) return undefined;
    const name = this.text(computed ? object : node);
    return this.record('member', [name, computed], () => this.access(node).join(','));
  }

  private comparison(node: Js.BinaryExpression): string {
    const { left, right, operator } = node;
    return this.record(
      'compare',
      [this.site('condition', node), this.text(node), quote(operator)],
      () => `${this.emit(left)},${this.breaks(left.end, right.start)}${this.emit(right)}`,
    );
  }

  private assignment(
    node: Js.AssignmentExpression | Js.UpdateExpression | Js.UnaryExpression,
    target: Js.AnyNode,
  ): string | undefined {
    if (BUNDLER_NAME.test(this.source(node))) return undefined;
    const { frame, variables } = this.scope;
    const isUpdate = node.operator !== '=' && node.operator !== 'delete';
    if (target.type === 'Identifier') {
      const binding = this.binding(target);
      if (binding === undefined) return undefined;
      const site = this.site('variable', node, variables.has(target.name) ? undefined : target);
      const read = isUpdate ? `${frame}.variable(${binding}),` : '';
      return this.record('assign', [site], () => `(${read}${this.spliced(node)}),[${binding}]`);
    }
    if (target.type !== 'MemberExpression' || target.object.type === 'Super') {
      const site = this.site('variable', node);
      const value = this.record('value', [site], () => this.spliced(node));
      const fields = syntax.fieldsInPattern(target).map(({ object, property }) => {
        const key = quote(syntax.keyName(property)) + this.privateReader(property);
        return `${frame}.unpack(${site},${this.source(object)},${key})`;
      });
      return `[${[value, this.bind(site, target), ...fields].join()}][0]`;
    }
    const { object, computed, property } = target;
    const site = this.site('assignment', node, target);
    const name = this.text(computed ? object : target);
    return this.record('set', [site, name, computed, isUpdate], () => {
      const [hold, place] = this.access(target);
      const before = this.code.slice(node.start, target.start);
      const after = this.afterTarget(node, target);
      return `${frame}.aim(${hold}${this.privateReader(property)}),${before}${place}${after}`;
    });
  }

  /** Returns the operator of an assignment to a field, and its right side. */
  private afterTarget(node: Js.AnyNode, target: Js.Node): string {
    if (node.type !== 'AssignmentExpression' || !syntax.canSuspend(node.right)) {
      return this.spliced(node, target.end);
    }
    const { frame } = this.scope;
    const operator = this.code.slice(target.end, node.right.start);
    return `${operator}${frame}.reread(${frame}.target,${this.emit(node.right)})`;
  }

  /** Returns the argument with which `aim` reads a private field without calling an accessor. */
  private privateReader(property: Js.AnyNode): string {
    if (property.type !== 'PrivateIdentifier') return '';
    const name = this.source(property);
    const isAccessor = this.code.includes(`get ${name}(`) || this.code.includes(`set ${name}(`);
    return isAccessor ? ',(o,none)=>none' : `,(o,none)=>${name} in o?o.${name}:none`;
  }

  private bind(site: number, pattern: Js.AnyNode, isLoop: boolean = false): string {
    const bindings = syntax.boundNames(pattern).flatMap((id) => {
      const binding = this.binding(id);
      const key = isLoop ? undefined : syntax.keyInPattern(pattern, id);
      return binding === undefined ? [] : `[${binding},${quote(key)}]`;
    });
    return `${this.scope.frame}.bind(${[site, ...bindings].join(',')})`;
  }

  private declaration(node: Js.VariableDeclarator): string | undefined {
    const { id, init } = node;
    const place = id.type === 'Identifier' ? this.place(id) : undefined;
    if (place !== undefined && this.unset.delete(node))
      return `${this.source(id)}=${this.scope.frame}.reset(${place})`;
    if (!init || syntax.isDefinition(init)) return undefined;
    if (id.type === 'Identifier')
      return (
        place && this.replaced(node, init, this.step('declare', 'variable', node, init, place))
      );
    const site = this.site('variable', node);
    const value = this.record('value', [site], () => this.emit(init));
    // A second declarator with an empty pattern runs when the variables have their values.
    return `${this.replaced(node, init, value)},{}=${this.bind(site, id)}`;
  }

  private property(node: Js.Property | Js.AssignmentProperty): string | undefined {
    const value = node.value as Js.Expression;
    const name = node.computed ? undefined : syntax.keyName(node.key);
    if (name === undefined || name === '__proto__' || syntax.isDefinition(value)) return undefined;
    const text = this.step('property', 'variable', node, value, quote(name));
    return node.shorthand ? `${name}:${text}` : this.replaced(node, value, text);
  }

  private field(node: Js.PropertyDefinition): string | undefined {
    const { key, value, computed } = node;
    if (!value || computed || syntax.isDefinition(value)) return undefined;
    const name = quote(syntax.keyName(key));
    return this.replaced(node, value, this.step('field', 'variable', node, value, 'this', name));
  }

  private call(node: Js.CallExpression | Js.NewExpression): string | undefined {
    const { callee, arguments: args } = node;
    // A spread argument would turn a direct `eval` into an indirect one.
    if (/^\(*eval\)*$|^(__|require_|init_)\w+$/.test(this.source(callee))) return undefined;
    if (callee.end === node.end) return this.source(node);
    const { frame } = this.scope;
    const site = this.site('call', node);
    // The bundler may wrap a function in a call that preserves its name.
    const wrappers = args.filter(({ start }) => this.code.startsWith('__name(', start));
    for (const parent of [node, ...wrappers]) this.callSites.set(parent, site);
    const isStep = this.commands.has(node) || args.some(syntax.isFunction);
    const start = args[0]?.start ?? node.end - 1;
    const call = this.nested(() => {
      const head =
        node.type === 'NewExpression' ? this.code.slice(node.start, callee.end) : this.callee(node);
      const list = `${frame}.args(${isStep},${this.spliced(node, start, node.end - 1)})`;
      return `${head}${this.code.slice(callee.end, start)}...${list})`;
    });
    return `${frame}.end(${this.text(node)},${frame}.begin(${site},${this.mark()}),${call})`;
  }

  private callee(call: Js.CallExpression): string {
    const { callee } = call;
    if (callee.type !== 'MemberExpression') return this.emit(callee, call);
    const { object, computed, property } = callee;
    if (object.type === 'Super' || syntax.canShortCircuit(object)) return this.spliced(callee);
    const method = quote(computed ? undefined : syntax.keyName(property));
    const args = `${this.failureSite(callee)},${this.emit(object)},${method}`;
    return this.replaced(callee, object, `${this.scope.frame}.receiver(${args})`);
  }

  private await(node: Js.AwaitExpression): string {
    const { argument } = node;
    const sites = [this.site('wait', node), this.site('resume', node)];
    const wait = this.record(
      'wait',
      sites,
      () => this.breaks(node.start, argument.start) + this.emit(argument),
    );
    return `${this.scope.frame}.resume(${sites[1]},${this.text(node)},await ${wait})`;
  }

  /** Rewrites `for ... of`. With `await`, it waits before its first iteration and after each. */
  private loop(node: Js.AnyNode): string | undefined {
    // Labels must stay directly in front of the loop.
    let loop = node;
    while (loop.type === 'LabeledStatement') loop = loop.body;
    if (loop.type !== 'ForOfStatement' || !this.table.isOwn(loop.right)) return undefined;
    const { left, right, body } = loop;
    const site = this.site('variable', right);
    const head =
      this.code.slice(node.start, right.start) +
      this.record('value', [site], () => this.emit(right)) +
      this.code.slice(right.end, body.start);
    const pattern = left.type === 'VariableDeclaration' ? left.declarations[0]!.id : left;
    const iteration = this.declarations.inBlock(
      syntax.blockNames([left]),
      () => `{${this.bind(site, pattern, true)};${this.emit(body)}}`,
    );
    if (!loop.await) return head + iteration;
    const [wait, resume] = (['wait', 'resume'] as const).map(
      (kind) => `${this.scope.frame}.pass(${this.site(kind, right)},${this.mark()})`,
    );
    return `try{${wait};${head}{${resume};try${iteration}finally{${wait}}}}finally{${resume}}`;
  }
}

function isComparison(node: Js.AnyNode): node is Js.BinaryExpression {
  return node.type === 'BinaryExpression' && node.operator in COMPARE;
}
