/**
 * Rewrites a bundle so that it reports its steps to a `StepRecorder`. The new code evaluates the
 * same expressions in the same order, awaits nothing more, and keeps every line number.
 */
import { parse } from 'acorn';
import type * as Js from 'acorn';
import type { SiteKind } from './recording.ts';
import type { SiteTable } from './site-table.ts';
import {
  boundNames,
  canSuspend,
  childrenOf,
  isFunction,
  nameOf,
  withoutParentheses,
} from './syntax.ts';

/** The name under which the new code expects its `StepRecorder`. */
export const RECORDER = '__faultlabSteps';

/** Matches the declarations that the bundler adds. */
const BUNDLER_VARIABLE = /^(__|import_|require_|init_|\w+_exports )/;

const R = RECORDER;
const COMPARISONS: ReadonlySet<string> = new Set(['<', '<=', '>', '>=', '===', '!==', '==', '!=']);

/**
 * Returns the instrumented code, and adds its sites to the table.
 * @throws SyntaxError if the parser does not know the code's syntax
 */
export function instrument(code: string, table: SiteTable): string {
  const program = parse(code, {
    ecmaVersion: 'latest',
    locations: true,
    preserveParens: true,
    allowAwaitOutsideFunction: true,
    allowReturnOutsideFunction: true,
  });
  return new Rewriter(code, table).emit(program);
}

class Rewriter {
  private readonly code: string;
  private readonly table: SiteTable;
  /** The name of the function that is being rewritten. */
  private within = '';
  /** The variables that this function declares. */
  private locals = new Set<string>();
  /** Expressions whose truth decides a branch. */
  private readonly tests = new Set<Js.Node>();
  /** Calls whose result is not used. */
  private readonly commands = new Set<Js.Node>();

  constructor(code: string, table: SiteTable) {
    this.code = code;
    this.table = table;
  }

  emit(node: Js.AnyNode, parent?: Js.AnyNode): string {
    // The bundler's getters for exports are mapped to the first line of the user's file.
    const isExport =
      node.type === 'CallExpression' && this.code.startsWith('__export(', node.start);
    if (isExport) return this.code.slice(node.start, node.end);
    if (isFunction(node)) return this.function(node, parent);
    this.markChildren(node);
    const isTest = this.tests.has(node);
    const text = this.rewritten(node) ?? this.spliced(node);
    return isTest ? this.wrapped('test', 'condition', node, text) : text;
  }

  private markChildren(node: Js.AnyNode): void {
    if ('test' in node && node.test && node.type !== 'SwitchCase') this.markTest(node.test);
    if (node.type !== 'ExpressionStatement') return;
    let inner = node.expression as Js.AnyNode;
    while (inner.type === 'AwaitExpression' || inner.type === 'UnaryExpression') {
      inner = inner.argument;
    }
    this.commands.add(inner.type === 'ChainExpression' ? inner.expression : inner);
  }

  private markTest(test: Js.Expression): void {
    const node = withoutParentheses(test);
    if (node.type === 'LogicalExpression' && node.operator !== '??') {
      this.markTest(node.left);
      this.markTest(node.right);
    } else if (!isComparison(node) && node.type !== 'Literal') {
      this.tests.add(test);
    }
  }

  private rewritten(node: Js.AnyNode): string | undefined {
    if (isComparison(node)) return this.comparison(node);
    if (node.type === 'AssignmentExpression') return this.assignment(node, node.left);
    if (node.type === 'UpdateExpression') return this.assignment(node, node.argument);
    if (node.type === 'VariableDeclarator') return this.declaration(node);
    if (node.type === 'CallExpression' && this.commands.has(node)) return this.call(node);
    if (node.type === 'ReturnStatement') return this.return(node);
    if (node.type === 'ThrowStatement') return this.throw(node);
    if (node.type === 'SwitchStatement') return this.switch(node);
    if (node.type === 'AwaitExpression') return this.await(node);
    return this.forAwait(node);
  }

  /** Returns the node's code between two offsets, with each child rewritten. */
  private spliced(node: Js.AnyNode, start = node.start, end = node.end): string {
    let text = '';
    let copied = start;
    for (const child of childrenOf(node)) {
      if (child.start < copied || child.end > end) continue;
      text += this.code.slice(copied, child.start) + this.emit(child, node);
      copied = child.end;
    }
    return text + this.code.slice(copied, end);
  }

  /** Returns the line breaks of code that is replaced. */
  private breaks(start: number, end: number): string {
    return this.code.slice(start, end).replace(/[^\n]/g, '');
  }

  private site(kind: SiteKind, node: Js.Node, target?: Js.Node): number | undefined {
    return this.table.add(kind, node, this.within, this.table.textOf(node), target);
  }

  private wrapped(method: string, kind: SiteKind, node: Js.Node, value: string): string {
    const site = this.site(kind, node);
    return site === undefined ? value : `${R}.${method}(${site},(${value}))`;
  }

  private function(node: Js.Function & Js.AnyNode, parent: Js.AnyNode | undefined): string {
    const { body } = node;
    const first =
      body.type === 'BlockStatement' ? body.body.find((s) => !('directive' in s)) : body;
    if (first === undefined || this.table.isForeign(first)) {
      return this.code.slice(node.start, node.end);
    }
    const [outer, outerLocals] = [this.within, this.locals];
    const name = nameOf(node, parent);
    this.within = name ?? outer;
    const names = node.params.flatMap(boundNames);
    this.locals = new Set([...(name ? [] : outerLocals), ...names.map((id) => id.name)]);
    const text = `${name ?? ''}(${names.map((id) => this.table.textOf(id)).join(', ')})`;
    // Short callbacks such as `(entry) => entry.term` would bury the steps that matter.
    const isShown = body.type === 'BlockStatement' || name !== undefined;
    const site = isShown ? this.table.add('function', node, this.within, text) : undefined;
    const enter = `${R}.values(${[site, ...names.map((id) => id.name)].join(',')})`;
    let result: string;
    if (site === undefined) {
      result = this.spliced(node);
    } else if (body.type === 'BlockStatement') {
      const head = this.spliced(node, node.start, body.start);
      const directives = this.code.slice(body.start, first.start);
      result = `${head}${directives}${enter};${this.spliced(body, first.start)}`;
    } else {
      const value = this.wrapped('value', 'return', body, this.emit(body, node));
      result = `${this.spliced(node, node.start, body.start)}(${enter},${value})`;
    }
    [this.within, this.locals] = [outer, outerLocals];
    return result;
  }

  private comparison(node: Js.BinaryExpression): string | undefined {
    const site = this.site('condition', node);
    if (site === undefined) return undefined;
    const { left, right, operator } = node;
    const operands = `${this.emit(left)},${this.breaks(left.end, right.start)}${this.emit(right)}`;
    return `${R}.compare(${site},"${operator}",${operands})`;
  }

  /**
   * `a.b = c` becomes `set(site, hold(a, "b"), object.b = c)`. `hold` returns the old value, which
   * stays among the arguments while `c` awaits or recurses.
   */
  private assignment(
    node: Js.AssignmentExpression | Js.UpdateExpression,
    target: Js.AnyNode,
  ): string | undefined {
    const isLate = node.type === 'UpdateExpression' && !node.prefix;
    const change = isLate ? `,${node.operator === '++' ? 1 : -1}` : '';
    if (this.code.startsWith('module.exports = __', node.start)) return undefined;
    if (target.type !== 'MemberExpression' || target.object.type === 'Super') {
      const isState = target.type === 'Identifier' && !this.locals.has(target.name);
      const site = this.site('variable', node, isState ? target : undefined);
      return site === undefined ? site : `${R}.value(${site},(${this.spliced(node)})${change})`;
    }
    const site = this.site('assignment', node, target);
    if (site === undefined) return undefined;
    const { object, property, computed } = target;
    const name = computed ? '' : this.code.slice(property.start, property.end);
    const field = `.${name}`;
    const holder = this.emit(object) + this.breaks(object.end, property.start);
    const key = computed ? `(${this.emit(property)})` : `"${name}"`;
    const isPrivate = property.type === 'PrivateIdentifier';
    const old = `${R}.hold(${holder},${isPrivate ? this.privateKey(name) : key})`;
    const place = `${R}.object${computed ? `[${R}.key]` : field}`;
    const before = this.code.slice(node.start, target.start);
    const after = this.breaks(property.end, target.end) + this.afterTarget(node, target);
    return `${R}.set(${site},${old},${before}${place}${after}${change})`;
  }

  /** Returns the arguments with which `hold` reads a private field. With `{}`, it reads nothing. */
  private privateKey(name: string): string {
    const isAccessor = this.code.includes(`get ${name}(`) || this.code.includes(`set ${name}(`);
    return isAccessor ? '{}' : `0,(o)=>o.${name}`;
  }

  /** Returns the operator of an assignment to a field, and its right side. */
  private afterTarget(
    node: Js.AssignmentExpression | Js.UpdateExpression,
    target: Js.Node,
  ): string {
    if (node.type === 'UpdateExpression' || !canSuspend(node.right)) {
      return this.spliced(node, target.end);
    }
    const operator = this.code.slice(target.end, node.right.start);
    return `${operator}${R}.reread(${R}.slot,${this.emit(node.right)})`;
  }

  private declaration(node: Js.VariableDeclarator): string | undefined {
    const { init } = node;
    if (this.within !== '') for (const id of boundNames(node.id)) this.locals.add(id.name);
    // A wrapped function or class would lose the name of its variable.
    if (!init || isFunction(init) || init.type === 'ClassExpression') return undefined;
    if (this.within === '' && BUNDLER_VARIABLE.test(this.code.slice(node.start, init.end))) {
      return undefined;
    }
    const head = this.spliced(node, node.start, init.start);
    return head + this.wrapped('value', 'variable', node, this.emit(init, node));
  }

  private call(node: Js.CallExpression): string | undefined {
    const { callee, arguments: args } = node;
    if (callee.type === 'Identifier' && /^(eval|__\w+)$/.test(callee.name)) return undefined;
    const site = this.site('call', node);
    if (site === undefined) return undefined;
    const start = args[0]?.start ?? node.end - 1;
    const head = this.spliced(node, node.start, start);
    return `${head}...${R}.values(${site},${this.spliced(node, start, node.end - 1)}))`;
  }

  private return(node: Js.ReturnStatement): string | undefined {
    const { argument } = node;
    if (argument) return `return ${this.wrapped('value', 'return', node, this.emit(argument))};`;
    const site = this.site('return', node);
    return site === undefined ? undefined : `return void ${R}.values(${site});`;
  }

  private throw(node: Js.ThrowStatement): string {
    return `throw ${this.wrapped('value', 'return', node, this.emit(node.argument))};`;
  }

  private switch(node: Js.SwitchStatement): string {
    const { discriminant: value } = node;
    const recorded = this.wrapped('value', 'variable', value, this.emit(value));
    return this.code.slice(node.start, value.start) + recorded + this.spliced(node, value.end);
  }

  private await(node: Js.AwaitExpression): string | undefined {
    const wait = this.site('wait', node);
    if (wait === undefined) return undefined;
    const resume = this.site('resume', node);
    const promise = this.breaks(node.start, node.argument.start) + this.emit(node.argument);
    return `${R}.resume(${resume},await ${R}.wait(${wait},${resume},${promise}))`;
  }

  /** A `for await` loop waits before its first iteration, and after each one. */
  private forAwait(node: Js.AnyNode): string | undefined {
    // Labels must stay directly in front of the loop.
    let loop = node;
    while (loop.type === 'LabeledStatement') loop = loop.body;
    if (loop.type !== 'ForOfStatement' || !loop.await) return undefined;
    const { right, body } = loop;
    const wait = this.site('wait', right);
    if (wait === undefined) return undefined;
    const resume = `${R}.values(${this.site('resume', right)})`;
    const head = this.spliced(loop, node.start, body.start);
    const iteration = `{${resume};try{${this.emit(body)}}finally{${R}.values(${wait})}}`;
    return `try{${R}.values(${wait});${head}${iteration}}finally{${resume}}`;
  }
}

function isComparison(node: Js.AnyNode): node is Js.BinaryExpression {
  return node.type === 'BinaryExpression' && COMPARISONS.has(node.operator);
}
