import type { z } from 'zod';
import {
  InvariantViolation,
  PlanError,
  type Env,
  type Machine,
  type NodeOptions,
  type Problem,
  hashString,
  type Program,
  type World,
} from '../../sim/index.ts';
import { tracked } from '../../nodejs/running-node.ts';
import type { PlannedNode } from '../define/auto-faults.ts';
import { History } from '../define/history.ts';
import { hasCourseRules } from '../define/params.ts';
import { eventLimit, type Implementation } from '../define/implementation.ts';
import type { ClientPlan, Plan } from '../define/plan.ts';
import type { Span } from '../define/span.ts';
import { timeLimit, type Layers, type Scenario } from '../define/scenario.ts';
import type { HealthyNodes, InjectedFault, Tester } from '../define/tester.ts';
import { describeStep, type Revealed } from '../define/view.ts';
import type { TableRow } from '../judge/result.ts';
import type { ViolationClass } from '../judge/verdict.ts';
import { UserCodeError } from '../user-code/user-code-error.ts';
import { assignToRun } from '../define/per-run.ts';
import { describeIssue } from '../define/schema-problem.ts';
import { storedCheckName } from '../judge/stored-check-names.ts';
import { checkCondition } from './check-condition.ts';
import { ConditionWait, type Condition } from './eventually.ts';
import { faultyNodes } from './healthy-nodes.ts';
import { PassEvidence } from './pass-evidence.ts';

/** The maximum number of warnings in a result, so that a crash loop does not fill the report. */
const MAX_WARNINGS = 3;

/** Name of the node that runs the scenario itself. Faults never affect it. */
export const TESTER = 'tester';

/** The parameter that turns off all safety and performance checks that are not essential. */
export const ESSENTIAL_ONLY = 'essentialOnly';

/** In a run with {@link ESSENTIAL_ONLY}, counts the distinct essential checks that were made. */
export const ESSENTIAL_COUNTER = 'essential checks';

/** Reads part of an input file; see {@link Tester.readInput}. */
export type ReadInput = (file: string, from: number, to: number) => string;

/** The host services that a scenario can use. */
export interface HostPorts {
  readonly heapBytes: () => number | undefined;
  readonly readInput: ReadInput;
  /** Whether to store the state that the scenario reveals for the viewer. */
  readonly isPictured: boolean;
}

/** Implements {@link Tester} for one run. */
export class ScenarioTester implements Tester<unknown, Layers> {
  readonly params: unknown;
  readonly plan: Plan;
  readonly world: World;
  readonly history: History;
  readonly activity: Map<string, number> = new Map();
  readonly warnings: Set<string> = new Set();
  readonly evidence: PassEvidence = new PassEvidence();
  /** A hash of the lines that Node.js programs have printed. Undefined if there were none. */
  outputHash: number | undefined = undefined;
  /** The hashes of the Node.js code and the copied files that nodes have loaded. */
  readonly loadedHashes: Set<string> = new Set();
  readonly table: TableRow[] = [];
  /** The value that the scenario's `setup` returned. */
  cluster: unknown = undefined;
  /** True once the scenario has finished. */
  hasFinished = false;
  /** Stored names of the checks that are turned off in this run. */
  private readonly uncounted: ReadonlySet<string>;
  /** With {@link ESSENTIAL_ONLY}, whether each essential check was made, by its stored name. */
  private readonly essential: Map<string, boolean> | undefined;
  /** Class of the assertion that failed, if any. */
  failedClass: ViolationClass | undefined = undefined;
  readonly heapBytes: () => number | undefined;
  readonly readInput: ReadInput;
  /** The run's timeline. A span that is still open has no `toMs`. */
  private readonly spans: (Omit<Span, 'toMs'> & { toMs: number | undefined })[] = [];
  /** The node state that the scenario revealed. Empty unless the run is recorded for the viewer. */
  readonly revealed: Revealed[] = [];
  private readonly isPictured: boolean;
  /** The content of each output file, by name. */
  readonly outputs: Map<string, string> = new Map();
  /** Describes the checks that could not see their input in this run. */
  readonly skippedChecks: Set<string> = new Set();
  /** Set if the scenario rejected the user's input with {@link refuse}. */
  refusal: UserCodeError | undefined = undefined;
  /** Set while {@link keepHealthy} confines the faults to some nodes. */
  confinement: { readonly atMs: number; readonly faulty: readonly string[] } | undefined =
    undefined;
  /** The run's limit of virtual time in ms, not counting the time until a search's faults end. */
  readonly maxSimMs: number;
  /** The maximum number of events in the run. */
  readonly maxEvents: number;
  /** The nodes that were kept down after each call of {@link crash}, until the world healed. */
  readonly ownCrashes: string[][] = [];
  private readonly scenario: Scenario;
  private readonly implementation: Implementation;
  /** Each incarnation's own instance of the code under test, keyed by the incarnation's env. */
  private readonly evaluated = new WeakMap<Env, Layers>();
  private declared: Layers | undefined = undefined;
  private readonly programs: Machine[] = [];
  private env: Env | undefined = undefined;
  /** The nodes that {@link crash} is keeping down. */
  private readonly crashed = new Set<string>();
  /** Number of injected faults that were given a generated ID. */
  private unnamedFaults = 0;
  /** The nodes that the plan's faults can name. */
  plannedNodes: readonly PlannedNode[] = [];
  /** The latest {@link call}, and the event in which the scenario made it. */
  private lastCall: { readonly method: string; readonly event: number } | undefined = undefined;

  constructor(
    scenario: Scenario,
    plan: Plan,
    world: World,
    implementation: Implementation,
    { heapBytes, readInput, isPictured }: HostPorts,
  ) {
    this.scenario = scenario;
    this.plan = plan;
    this.params = plan.params;
    const stricter = hasCourseRules(plan.params) ? scenario.stricter : [];
    const observers = implementation.isKnownBug === true ? scenario.observers : [];
    this.uncounted = new Set([...(stricter ?? []), ...(observers ?? [])].map(storedCheckName));
    const essential = (scenario.essentialChecks ?? []).map(storedCheckName);
    this.essential =
      plan.params[ESSENTIAL_ONLY] === true
        ? new Map(essential.map((name) => [name, false]))
        : undefined;
    this.world = world;
    this.history = new History(world.kernel);
    this.implementation = implementation;
    const ownLimitMs = timeLimit(scenario.maxSimMs, plan.params);
    this.maxSimMs = Math.min(ownLimitMs, plan.timeoutMs ?? Infinity);
    this.maxEvents = eventLimit(implementation, ownLimitMs);
    this.heapBytes = heapBytes;
    this.readInput = readInput;
    this.isPictured = isPictured;
  }

  /** Builds the cluster and starts the scenario on its own node. */
  begin(): void {
    this.cluster = this.scenario.setup(this);
    // The cluster must exist before virtual time starts, so `setup` cannot be asynchronous.
    if (this.cluster instanceof Promise) throw new Error('setup() must not return a promise');
    const clients = new Set(this.programs.map(({ id }) => id));
    this.plannedNodes = this.world.targets().map((id) => ({ id, isClient: clients.has(id) }));
    const program: Program = async (env) => {
      this.env = env;
      await this.scenario.run(this, this.cluster);
      const { evidence, lastCall, world } = this;
      if (lastCall?.event === world.kernel.event) evidence.abandonedCall = lastCall.method;
      evidence.unpublishedFields = world.unpublishedFields;
      this.finish();
    };
    this.world.addNode(TESTER, tracked(program, this), { isImmune: true });
  }

  /**
   * Returns false if a check that is about to be made is turned off in this run. A liveness check
   * stays on with {@link ESSENTIAL_ONLY}, because later checks rely on that progress.
   */
  isCounted(check: string, kind: ViolationClass = 'safety'): boolean {
    const name = storedCheckName(check);
    const wasMade = this.essential?.get(name);
    if (wasMade === false) {
      this.essential!.set(name, true);
      this.count(ESSENTIAL_COUNTER);
    }
    if (this.essential !== undefined && wasMade === undefined) return kind === 'liveness';
    return !this.uncounted.has(name);
  }

  /** Stops the simulation, so that the checks can run. */
  finish(): void {
    this.hasFinished = true;
    this.world.stop();
  }

  refuse(message: string, error?: Error): void {
    const { stack = '' } = error ?? {};
    // Keep only the first stack frame. The others belong to the simulator.
    const frames = stack.split('\n').filter((line) => line.startsWith('    at '));
    const text = [message, ...frames.slice(0, 1)].join('\n');
    this.refusal ??= new UserCodeError(text, { cause: error });
    this.world.stop();
  }

  get clients(): readonly ClientPlan[] {
    this.evidence.readsClients = true;
    return this.plan.clients;
  }

  layers(env: Env): Layers {
    let layers = this.evaluated.get(env);
    if (layers === undefined) {
      assignToRun(env, this);
      layers = this.evaluate();
      this.evaluated.set(env, layers);
    }
    return layers;
  }

  declaredLayers(): Layers {
    this.declared ??= this.evaluate();
    return this.declared;
  }

  addNode(id: string, program: Program, options?: NodeOptions): void {
    this.world.addNode(id, tracked(program, this), options);
  }

  addNodes(ids: readonly string[], program: Program, options?: NodeOptions): void {
    for (const id of ids) this.addNode(id, program, options);
  }

  addClient(id: string, program: Program, options?: NodeOptions): void {
    const i = this.plan.clients.findLastIndex((client) => client.id === id);
    if (i >= 0 && (id === TESTER || this.world.nodeIds().includes(id))) {
      throw new PlanError(`clients[${i}].id: another node is called "${id}"`, `clients[${i}].id`);
    }
    this.programs.push(this.world.addNode(id, tracked(program, this), options));
  }

  crash(nodes: string | readonly string[]): void {
    for (const id of [nodes].flat()) {
      if (this.crashed.has(id)) continue;
      this.crashed.add(id);
      this.evidence.isHealedAtStart = false;
      this.world.holdDown(id);
    }
    if (this.world.healedMs === undefined) this.ownCrashes.push([...this.crashed]);
  }

  restart(nodes: string | readonly string[]): void {
    this.crash(nodes);
    for (const id of [nodes].flat()) if (this.crashed.delete(id)) this.world.letUp(id);
  }

  partition(...groups: readonly (readonly string[])[]): string {
    if (groups.length === 0 || !groups.every((group) => Array.isArray(group))) {
      throw new PlanError("partition: expected lists of nodes, as in partition(['a'], ['b', 'c'])");
    }
    const rest = this.world.targets().filter((id) => !groups[0]!.includes(id));
    return this.inject({
      kind: 'partition',
      groups: groups.length > 1 ? groups : [...groups, rest],
    });
  }

  inject(fault: InjectedFault): string {
    const { id = `${fault.kind} ${++this.unnamedFaults}` } = fault;
    this.evidence.isHealedAtStart = false;
    this.world.begin({ ...fault, id });
    return id;
  }

  heal(faultId?: string): void {
    if (faultId !== undefined) return this.world.lift(faultId);
    this.evidence.isHealedAtStart ||= this.now() === 0;
    this.confinement = undefined;
    this.world.heal();
    this.restart([...this.crashed]);
  }

  keepHealthy(nodes: HealthyNodes): string[] {
    const { world } = this;
    const faulty = faultyNodes(world, nodes);
    this.evidence.isHealedAtStart ||= this.now() === 0;
    world.confineFaults(faulty);
    this.restart([...this.crashed].filter((id) => !faulty.includes(id)));
    this.confinement =
      faulty.length === 0 ? undefined : { atMs: this.now(), faulty: faulty.toSorted() };
    return world.targets().filter((id) => !faulty.includes(id));
  }

  now(): number {
    return this.world.now();
  }

  sleep(ms: number): Promise<void> {
    return this.own().sleep(ms);
  }

  intentsOf<S extends z.ZodType>(client: ClientPlan, schema: S): z.output<S>[] {
    const place = this.placeOf(client);
    return client.intents.map((intent, i) => read(schema, intent, `${place}.intents[${i}]`));
  }

  settingsOf<S extends z.ZodType>(client: ClientPlan, schema: S): z.output<S> {
    return read(schema, client.settings, `${this.placeOf(client)}.settings`);
  }

  call(to: string, method: string, args: unknown): Promise<unknown> {
    this.evidence.ownCalls++;
    this.lastCall = { method, event: this.world.kernel.event };
    return this.own().call(to, method, args);
  }

  enter<T>(id: string, work: () => T): Promise<T | undefined> {
    return this.world.enter(TESTER, id, work);
  }

  ask<T>(id: string, work: (done: (answer: T) => void) => void): Promise<T | undefined> {
    return this.world.ask(TESTER, id, work);
  }

  clientsDone(): Promise<void> {
    const self = this.world.machine(TESTER).life;
    return new Promise((resolve) => {
      let running = this.programs.length;
      if (running === 0) return resolve();
      for (const machine of this.programs) {
        // This callback runs on the client's node. `wake` schedules an event on the tester's node,
        // so that the scenario resumes there.
        machine.whenDone(() => --running === 0 && self?.wake(resolve));
      }
    });
  }

  inTime(ms: number, work: Promise<unknown>): Promise<boolean> {
    return new Promise((resolve, reject) => {
      work.then(() => resolve(true), reject);
      void this.sleep(ms).then(() => resolve(false));
    });
  }

  record<T>(
    client: { readonly id: string; readonly incarnation?: number },
    input: unknown,
    work: () => Promise<T>,
    toOutput?: (result: T) => unknown,
  ): Promise<T> {
    return this.history.record(client.id, input, work, toOutput, client.incarnation);
  }

  expect(check: string, holds: boolean, problem: () => Problem): void {
    this.assert('safety', check, holds, problem);
  }

  expectInTime(check: string, holds: boolean, problem: () => Problem): void {
    this.evidence.waitingChecks.delete(check);
    this.assert('liveness', check, holds, problem);
  }

  async expectDone(
    check: string,
    ms: number,
    work: Promise<unknown>,
    problem: () => Problem,
  ): Promise<void> {
    this.awaitCheck(check, ms);
    this.expectInTime(check, await this.inTime(ms, work), problem);
  }

  async eventually(check: string, ms: number, problem: Condition): Promise<void> {
    if (!Number.isFinite(ms) || ms <= 0) {
      throw new RangeError(`eventually: expected a positive time limit in ms, got ${String(ms)}`);
    }
    this.awaitCheck(check, ms);
    const found = await new ConditionWait(this.own(), this.world, problem).within(ms);
    if (typeof found === 'boolean') {
      throw new TypeError(
        `eventually: the function for "${check}" returned ${String(found)}. Return a ` +
          'description of what is still wrong, or undefined if the condition holds.',
      );
    }
    this.expectInTime(check, found === undefined, () => found!);
  }

  expectWithin(check: string, holds: boolean, problem: () => Problem): void {
    this.assert('performance', check, holds, problem);
  }

  count(name: string, by: number = 1): void {
    this.activity.set(name, (this.activity.get(name) ?? 0) + by);
  }

  warn(text: string): void {
    if (this.warnings.size < MAX_WARNINGS) this.warnings.add(text);
  }

  printed(line: string): void {
    this.outputHash = hashString(`${this.outputHash} ${line}`);
  }

  loaded(hash: string): void {
    this.loadedHashes.add(hash);
  }

  row(cells: TableRow): void {
    // A scenario that measures something needs no assertion.
    this.evidence.hasAsserted = true;
    // Scenario files are not type-checked, so a cell may be a number.
    const entries = Object.entries<unknown>(cells).map(([name, cell]) => [name, String(cell)]);
    this.table.push(Object.fromEntries(entries) as TableRow);
  }

  probe(name: string): void {
    this.world.probe(name);
  }

  skipCheck(check: string, reason: string): void {
    this.skippedChecks.add(`${check} (${reason})`);
  }

  span(span: Span): void {
    this.spans.push(span);
  }

  beginSpan(span: Omit<Span, 'fromMs' | 'toMs'>): () => void {
    const open: (typeof this.spans)[number] = {
      ...span,
      fromMs: this.world.now(),
      toMs: undefined,
    };
    this.spans.push(open);
    return () => (open.toMs ??= this.world.now());
  }

  /** Returns the timeline of a finished run. Open spans end at the current time. */
  timeline(): Span[] {
    const now = this.world.now();
    return this.spans.map((span) => ({ ...span, toMs: span.toMs ?? now }));
  }

  reveal(view: string, node: string, change: () => unknown): void {
    if (!this.isPictured) return;
    const { event, now: timeUs } = this.world.kernel;
    this.revealed.push({ event, timeUs, view, node, change: change() });
  }

  output(file: string, content: string): void {
    this.outputs.set(file, content);
  }

  private awaitCheck(check: string, ms: number): void {
    this.evidence.waitingChecks.add(check);
    describeStep(this, () => `expect within ${Math.round(ms) / 1000} s: ${check}`);
  }

  private assert(
    kind: ViolationClass,
    check: string,
    holds: boolean,
    problem: () => Problem,
  ): void {
    this.evidence.hasAsserted = true;
    if (typeof holds !== 'boolean') checkCondition(check, holds, problem);
    if (holds && this.essential === undefined) return;
    if (!this.isCounted(check, kind) || holds) return;
    this.failedClass ??= kind;
    const { kernel } = this.world;
    const violation = new InvariantViolation(check, problem());
    // Record the violation before throwing, in case node code catches the exception.
    kernel.thrown(kernel.current, violation);
    throw violation;
  }

  private placeOf(client: ClientPlan): string {
    return `clients[${this.clients.indexOf(client)}]`;
  }

  private evaluate(): Layers {
    return this.evidence.merge(this.scenario.layers, this.implementation.evaluate());
  }

  private own(): Env {
    if (this.env === undefined) throw new Error('the scenario has not started yet');
    return this.env;
  }
}

function read<S extends z.ZodType>(schema: S, value: unknown, place: string): z.output<S> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const { issues } = parsed.error;
  const fields = issues.map(({ path }) => [place, ...path.map(String)].join('.'));
  const problems = issues.map((issue, i) => `${fields[i]}: ${describeIssue(issue, value)}`);
  throw new PlanError(problems.join('; '), fields[0]);
}
