/**
 * Records the state of each node while instrumented JavaScript runs; see state-log.ts. A change of
 * an object is logged at once. Variables are logged at the end of the event, because only then is
 * it known which calls are waiting.
 */
import type { CodeSite } from '../../../definitions/recording/recording.ts';
import { reachableObjects } from '../../../definitions/recording/state-log.ts';
import type {
  StateLog,
  StateRequest,
  StateRoot,
} from '../../../definitions/recording/state-log.ts';
import type { StepLog } from '../../../definitions/recording/step-log.ts';
import { IncarnationRoots } from './incarnation-roots.ts';
import { ABSENT } from './members.ts';
import { Mirrors, type ChangeSource, type Mirror } from './mirrors.ts';
import { Scope, type Variable } from './scope.ts';
import { isObject } from './writers.ts';

/** Recording ends at this {@link Mirrors.cost}, which limits both its time and its memory. */
const COST_MAX = 50_000_000;

/**
 * The cost that the search for the changes of unrecorded code may have. It follows every event
 * while this lasts, and always follows the last event that is asked for.
 */
const SEARCH_BUDGET = { initial: 300_000, perEvent: 10 };

export class StateRecorder {
  private readonly log: StepLog;
  private readonly sites: readonly CodeSite[];
  private readonly request: StateRequest;
  private readonly mirrors: Mirrors;
  private readonly running = new Map<string, IncarnationRoots>();
  private readonly crashed: StateRoot[][] = [];
  /** The scopes and instances that the running event has used; see {@link IncarnationRoots.use}. */
  private readonly used = new Map<object, boolean>();
  private readonly crashes: string[] = [];
  /** The IDs of the objects that are followed because they have the requested name. */
  private readonly named = new Set<number>();
  private searchBudget = SEARCH_BUDGET.initial;
  private isStopped = false;
  private unknownFrom: number | undefined = undefined;

  constructor(
    source: ChangeSource & { readonly log: StepLog },
    sites: readonly CodeSite[],
    request: StateRequest,
  ) {
    this.log = source.log;
    this.sites = sites;
    this.request = request;
    this.mirrors = new Mirrors(source);
    this.log.onEventEnd = () => this.endEvent();
    this.log.onCrash = (node) => void this.crashes.push(node);
  }

  /** Notes that the code has used an object as `this`. */
  useInstance(object: unknown): void {
    if (this.log.isPaused || !isObject(object) || this.used.has(object)) return;
    if (this.isRecording()) this.mirrors.follow(object, true);
    this.used.set(object, true);
  }

  /** Notes that a call has used one of a scope's variables. */
  useScope(scope: Scope, call: Scope): void {
    if (scope.captured.length === 0 || this.log.isPaused) return;
    if (scope.call !== call) this.used.set(scope, true);
    else if (!this.used.has(scope)) this.used.set(scope, false);
  }

  /** Notes that a call has passed a site, at which it may have started or ended a wait. */
  pass(call: Scope, site: number): void {
    const { kind } = this.sites[site]!;
    if ((kind !== 'wait' && kind !== 'resume') || this.request.name !== undefined) return;
    call.isWaiting = kind === 'wait';
    call.isChanged = true;
    if (!this.used.has(call)) this.used.set(call, false);
  }

  /** Logs a variable at once if it has the requested name, so that none of its values is missed. */
  noteVariable(scope: Scope, { name, value, writer }: Variable): void {
    scope.isChanged = true;
    if (!this.isRequested(name)) return;
    const mirror = this.mirrorOf(scope);
    this.named.add(mirror.id);
    this.mirrors.set(mirror, name, value, writer);
  }

  /** Follows any object of which the code sets the requested key. */
  noteKey(object: unknown, key: unknown): void {
    if (this.isRequested(key) && isObject(object))
      this.named.add(this.mirrors.follow(object, false).id);
  }

  /**
   * Logs the changes of an object, if it is followed. Call this without a step before a write, so
   * that the write is not credited with what unrecorded code has done.
   * @param keys default: all
   */
  compare(object: unknown, step: number | undefined, keys?: readonly unknown[]): void {
    const mirror = this.mirrors.get(object);
    if (mirror !== undefined && this.isRecording()) this.mirrors.compare(mirror, step, keys);
  }

  /** Logs a field that cannot be read from outside, because it is private or not yet defined. */
  setField(object: unknown, key: unknown, value: unknown, step: number | undefined): void {
    if (!isObject(object) || !this.isRecording()) return;
    // The scenario may create an instance before the first event.
    this.mirrors.set(this.mirrors.follow(object, true), key, value, step);
  }

  finish(): StateLog {
    this.endEvent();
    this.stop();
    const running = [...this.running].map(([node, own]) => own.finish(node, undefined));
    const roots = [...this.crashed, ...running].flat().toSorted((a, b) => a.object - b.object);
    const starts = [...roots.map(({ object }) => object), ...this.named];
    const objects = reachableObjects(this.mirrors.objects, starts);
    return { objects, roots, unknownFrom: this.unknownFrom };
  }

  private isRequested(name: unknown): boolean {
    const isNamed = name !== undefined && name === this.request.name;
    return isNamed && !this.log.isPaused && this.isRecording();
  }

  private isRecording(): boolean {
    if (!this.isStopped && this.mirrors.cost > COST_MAX) {
      this.isStopped = true;
      this.unknownFrom = this.log.event;
    }
    return !this.isStopped;
  }

  private endEvent(): void {
    const { event, node } = this.log;
    const roots = node === undefined ? undefined : this.rootsOf(node);
    for (const [object, isShared] of this.used) {
      if (object instanceof Scope && this.isRecording()) this.logVariables(object);
      const mirror = this.mirrors.get(object);
      if (mirror !== undefined && mirror.logged.kind !== 'opaque')
        roots?.use(mirror, event, isShared);
    }
    this.used.clear();
    this.searchBudget += SEARCH_BUDGET.perEvent;
    if (roots !== undefined && this.searchBudget > 0) this.search(roots);
    for (const id of this.crashes.splice(0)) {
      this.crashed.push(this.rootsOf(id).finish(id, event));
      this.running.delete(id);
    }
    if (event >= (this.request.until ?? Infinity)) this.stop();
  }

  /** Ends the logging of changes. Uses still count, because they decide how long a root lasts. */
  private stop(): void {
    const { node } = this.log;
    for (const [id, roots] of this.isStopped ? [] : this.running) {
      this.log.node = id;
      this.search(roots);
    }
    this.log.node = node;
    this.isStopped = true;
  }

  private search(roots: IncarnationRoots): void {
    if (!this.isRecording()) return;
    const { cost } = this.mirrors;
    this.mirrors.compareReachable(roots.takeActive());
    this.searchBudget -= this.mirrors.cost - cost;
  }

  private logVariables(scope: Scope): void {
    const { variables, captured, isWaiting } = scope;
    if (!scope.isChanged || (!isWaiting && captured.length === 0)) return;
    scope.isChanged = false;
    const mirror = this.mirrorOf(scope);
    const names = new Set<string>();
    for (const [id, { name, value, writer }] of variables) {
      const isKept = isWaiting || captured.includes(id);
      const isLogged = name === this.request.name && this.named.has(mirror.id);
      // A variable that shadows another one keeps the bundler's name.
      const key = names.has(name) ? id : name;
      names.add(name);
      if (!isLogged)
        this.mirrors.set(mirror, key, isKept ? value : ABSENT, isKept ? writer : undefined);
    }
  }

  private mirrorOf(scope: Scope): Mirror {
    const known = this.mirrors.get(scope);
    if (known !== undefined) return known;
    const site = scope.site === undefined ? undefined : this.sites[scope.site]!;
    const isNamed = site !== undefined && !site.text.startsWith('(');
    const place = site === undefined ? 'top level' : `function at line ${site.line}`;
    return this.mirrors.create(scope, 'scope', isNamed ? `${site.within}()` : place);
  }

  private rootsOf(node: string): IncarnationRoots {
    let roots = this.running.get(node);
    if (roots === undefined) this.running.set(node, (roots = new IncarnationRoots()));
    return roots;
  }
}
