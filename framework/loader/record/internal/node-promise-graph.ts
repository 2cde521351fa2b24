/**
 * Follows which promise waits for which, with V8's promise hooks, so the code is not rewritten. V8
 * makes a promise for each call of an async function. It also makes one for each `await` and
 * `then`, whose parent is the promise that it waits for. The top stack frames tell them apart.
 */
import { promiseHooks } from 'node:v8';
import type { Owner } from '../../../../sim/kernel/event.ts';
import type { Kernel } from '../../../../sim/kernel/kernel.ts';
import { callSites, sourceOfFrame, type SourcePlace } from '../../../nodejs/runtime/call-sites.ts';

// During a run, the determinism guard replaces this global.
const Ref = WeakRef;

const COMBINATORS = new Set(['all', 'allSettled', 'any', 'race']);

/** A position in the code. Unlike V8's call site, it keeps no object of the code alive. */
export interface Site {
  /** Identifies the enclosing function. */
  readonly within: string;
  readonly name: string;
  /** The position as a line of a stack trace. */
  readonly frame: string;
  /** Set for a position in a Node.js program or library. */
  readonly source: SourcePlace | undefined;
}

/** The passes of one call through one `await`. All times are in µs. */
export interface Rounds {
  count: number;
  readonly firstUs: number;
  previousUs: number;
  lastUs: number;
  longestUs: number;
}

/** The facts about a promise. They must not keep the promise alive. */
export interface PromiseNode {
  readonly owner: Owner;
  /** The place that has made the promise, or at which its async function waits. */
  site: Site | undefined;
  sinceUs: number;
  /** The promise that this one waits for. A combinator such as `Promise.all` has several. */
  inputs: PromiseNode[];
  isSettled?: boolean;
  /** The name of the builtin that has made the promise, such as `Promise`, `then` or `all`. */
  builtin?: string | undefined;
  /** For an async function, the awaits that it has reached. */
  awaits?: Map<Site, Rounds> | undefined;
  /** The promise of the current `await`, or a constructed promise itself. */
  waker?: WeakRef<object> | undefined;
  /** For an `await`, its function. */
  resumes?: PromiseNode;
  /** For a promise of the simulator; see {@link Kernel.onWait}. */
  label?: { readonly text: string; readonly isTimed: boolean };
}

export class PromiseGraph {
  /** The unfinished async functions, and the unsettled constructed promises that have a `then`. */
  readonly open: Set<PromiseNode> = new Set();
  readonly stop: () => void;
  private readonly kernel: Kernel;
  private readonly nodes = new WeakMap<object, PromiseNode>();
  private readonly sites = new Map<string, Site>();
  /** A test runner maps positions to its sources in this function, which programs may replace. */
  private readonly formatStack = Error.prepareStackTrace;
  /** The async functions that are running, innermost last. */
  private running: PromiseNode[] = [];
  /** The promise whose microtask is running. */
  private job: PromiseNode | undefined;
  private combinator: PromiseNode | undefined;

  /** Follows the promises that the nodes of a kernel make, until {@link stop} is called. */
  constructor(kernel: Kernel) {
    this.kernel = kernel;
    kernel.onWait = (promise, text, isTimed = false) => {
      const node = this.nodes.get(promise);
      if (node !== undefined) node.label = { text, isTimed };
    };
    this.stop = promiseHooks.createHook({
      init: this.init,
      before: (promise) => {
        this.job = this.nodes.get(promise);
        this.running = this.job?.resumes ? [this.job.resumes] : [];
      },
      after: () => ([this.job, this.running] = [undefined, []]),
      settled: (promise) => {
        const node = this.nodes.get(promise);
        if (node === undefined) return;
        [node.isSettled, node.inputs] = [true, []];
        this.open.delete(node);
        if (this.running.at(-1) === node) this.running.pop();
      },
    }) as () => void;
  }

  private readonly init = (promise: Promise<unknown>, parent?: Promise<unknown>): void => {
    const { current: owner, now } = this.kernel;
    const input = parent && this.nodes.get(parent);
    // The host makes such a promise after every event, and reading the stack is slow.
    const isOfHost = parent !== undefined && input === undefined && this.running.length === 0;
    if (owner === undefined || isOfHost) return;
    // If there are several hooks, Node.js calls them from a function of its own.
    const [top, next] = callSites(this.init, 3).filter((one) => !isOfRuntime(one));
    const builtin = builtinName(top);
    const site = this.siteOf(builtin === undefined ? top : next);
    const node: PromiseNode = { owner, site, builtin, sinceUs: now, inputs: input ? [input] : [] };
    this.nodes.set(promise, node);
    if (parent === undefined) this.addRoot(node, promise);
    else if (builtin === undefined) this.addAwait(node, promise);
    else if (COMBINATORS.has(builtinName(next)!)) this.combinator?.inputs.push(...node.inputs);
    else if (next === undefined && this.job !== undefined) this.follow(this.job, node);
    else if (input?.waker !== undefined && input.isSettled !== true) this.open.add(input);
  };

  private addRoot(node: PromiseNode, promise: object): void {
    if (COMBINATORS.has(node.builtin!)) this.combinator = node;
    // An async generator makes a promise for each call of `next`.
    else if (node.builtin !== undefined && node.builtin !== 'next') node.waker = new Ref(promise);
    else {
      node.awaits = new Map();
      this.running.push(node);
      this.open.add(node);
    }
  }

  private addAwait(wait: PromiseNode, promise: object): void {
    const { site, sinceUs, inputs } = wait;
    const at = this.running.findLastIndex(
      (one) => one.site?.within === site?.within || one.builtin === 'next',
    );
    const call = this.running[at];
    // To await a plain value, V8 first wraps it in a child of the function's own promise.
    if (call === undefined || site === undefined || inputs[0] === call) {
      wait.inputs = [];
      return;
    }
    this.running.length = at;
    wait.resumes = Object.assign(call, { site, sinceUs, inputs, waker: new Ref(promise) });
    call.builtin = undefined;
    const times = { firstUs: sinceUs, previousUs: sinceUs, lastUs: sinceUs, longestUs: 0 };
    const rounds = call.awaits!.get(site) ?? { count: 0, ...times };
    call.awaits!.set(site, rounds);
    rounds.count++;
    rounds.longestUs = Math.max(rounds.longestUs, sinceUs - rounds.lastUs);
    [rounds.previousUs, rounds.lastUs] = [rounds.lastUs, sinceUs];
  }

  /** Lets a promise that was resolved with another one wait for it, as after `return promise`. */
  private follow(node: PromiseNode, { inputs, sinceUs }: PromiseNode): void {
    Object.assign(node, { inputs, sinceUs, site: undefined, awaits: undefined, waker: undefined });
  }

  private siteOf(site: NodeJS.CallSite | undefined): Site | undefined {
    if (site === undefined || builtinName(site) !== undefined) return undefined;
    const file = site.getFileName();
    const key = `${site.getPosition()} ${file}`;
    if (this.sites.has(key)) return this.sites.get(key);
    this.sites.set(key, {
      within: `${file}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`,
      name: /[\w$#]*$/.exec(site.getFunctionName() ?? '')![0],
      frame: String(this.formatStack(new Error(), [site])),
      source: sourceOfFrame(site),
    });
    return this.sites.get(key);
  }
}

/** Returns true if a promise settles only when one or all of several others do. */
export function isCombinator({ builtin }: PromiseNode): boolean {
  return COMBINATORS.has(builtin!);
}

/** Returns the name of a function of V8, or undefined for a function with source code. */
function builtinName(site: NodeJS.CallSite | undefined): string | undefined {
  return site?.getLineNumber() === null ? (site.getFunctionName() ?? '') : undefined;
}

/** Returns true for a frame of Node's hooks, or of its loop that runs microtasks after a tick. */
function isOfRuntime(site: NodeJS.CallSite): boolean {
  const isOfNode = /^node:internal\/(promise_hooks|process\/task_queues)/.test(
    site.getFileName() ?? '',
  );
  return site.isAsync() || isOfNode || builtinName(site) === 'runMicrotasks';
}
