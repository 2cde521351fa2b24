/** Decides which code shares a module-level variable, in a first run and in its repetition. */
import type { World } from '../../../../sim/index.ts';
import { copyData } from '../../../../sim/disk/copy-data.ts';
import { isScenarioCallback, runningNode, type RunningNode } from '../../../nodejs/running-node.ts';
import { TESTER, type ScenarioTester } from '../scenario-tester.ts';
import type {
  Cell,
  ModuleCopy,
  SharedVariable,
  VariableRouter,
  WatchedModule,
} from '../watched-module.ts';
import { matchesSnapshot, snapshotOf, type Snapshot } from './snapshot.ts';

/**
 * Returns the user of a variable. The test is `run`, a check or an invariant. Before the first
 * message, crash or step of the clock, the test only prepares the run, as `setup` does.
 */
function userIn(world: World): RunningNode | 'setup' | 'test' {
  if (world.kernel.event === 0) return 'setup';
  const node = runningNode();
  if (node !== undefined && node.env.id !== TESTER && !isScenarioCallback()) return node;
  return world.now() + world.network.counters.messages + world.crashes === 0 ? 'setup' : 'test';
}

function isClient({ env, run }: RunningNode): boolean {
  return (run as ScenarioTester).programs.some(({ id }) => id === env.id);
}

/** Lets all code share the variables, and records who uses which. */
export class VariableUses implements VariableRouter {
  readonly modules: Set<WatchedModule> = new Set();
  /** The incarnations after a restart, each with the variables that it has used. */
  readonly restarted: Map<RunningNode, Set<SharedVariable>> = new Map();
  /** The variables that a restarted node may have found changed, each with those nodes. */
  private readonly changed = new Map<SharedVariable, RunningNode[]>();
  private readonly ofTest = new Set<SharedVariable>();
  private readonly ofClients = new Set<SharedVariable>();
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
  }

  cellOf(variable: SharedVariable): Cell {
    const user = userIn(this.world);
    this.modules.add(variable.module);
    if (user === 'test') this.ofTest.add(variable);
    if (typeof user === 'string') return variable;
    if (isClient(user)) this.ofClients.add(variable);
    if (user.env.incarnation === 1) return variable;
    const used = this.restarted.get(user) ?? this.restarted.set(user, new Set()).get(user)!;
    if (!used.has(variable) && !matchesSnapshot(variable.value, variable.initial))
      this.changed.set(variable, [...(this.changed.get(variable) ?? []), user]);
    used.add(variable);
    return variable;
  }

  /**
   * Returns true if a node's crash should reset a variable. A variable of the test is no node's
   * memory. A client may check a server, so its variables are no server's memory.
   */
  isMemoryOf(node: RunningNode, variable: SharedVariable): boolean {
    return !this.ofTest.has(variable) && (!this.ofClients.has(variable) || isClient(node));
  }

  /** Returns the variables on whose survival the run may have relied. */
  suspects(): SharedVariable[] {
    return [...this.changed.keys()].filter((variable) => this.findersOf(variable).length > 0);
  }

  /** Returns the data that a restarted node has found changed, but that no crash resets. */
  spared(): SharedVariable[] {
    return [...this.changed.keys()].filter(
      (one) => one.initial.objects !== undefined && this.findersOf(one).length === 0,
    );
  }

  /** Returns the names of the restarted nodes that may have found a variable of theirs changed. */
  findersOf(variable: SharedVariable): string[] {
    const nodes = this.changed.get(variable)!.filter((node) => this.isMemoryOf(node, variable));
    return nodes.map(({ env }) => env.id);
  }
}

/** The exceptions to the real restarts of a repeated run. */
export interface Exceptions {
  /** Returns true for a variable that shall survive a crash. */
  readonly isKept: (variable: SharedVariable) => boolean;
  /** The variables that the nodes shall find as if `setup` had not used them. */
  readonly withoutSetup: readonly SharedVariable[];
}

/**
 * Gives each restarted node a new evaluation of the files, as a new process would have. All other
 * code shares another new evaluation, so that this run neither sees nor changes the data of the
 * first run.
 */
export class NewProcesses implements VariableRouter {
  /** True if more nodes have restarted than were expected, so that the run proves nothing. */
  isShortOfCopies = false;
  /** The variables that hold an object from `setup`, which cannot be copied. */
  readonly ofSetup: Set<SharedVariable> = new Set();
  private readonly world: World;
  private readonly isReset: (node: RunningNode, variable: SharedVariable) => boolean;
  private readonly shared: ModuleCopy;
  private readonly unused: ModuleCopy[];
  /** The cells that only `setup` sees. */
  private readonly discarded: ModuleCopy;
  private readonly copies = new Map<RunningNode, ModuleCopy>();
  /** The variables that `setup` uses, each with its content before that. */
  private readonly beforeSetup = new Map<SharedVariable, Snapshot>();

  /**
   * @param restarts the number of evaluations to prepare. The top level of a file may read the
   *   host's files, so it cannot run inside a node
   */
  constructor(
    world: World,
    uses: VariableUses,
    restarts: number,
    { isKept, withoutSetup }: Exceptions,
  ) {
    const evaluate = (): ModuleCopy => new Map([...uses.modules].flatMap((one) => [...one.copy()]));
    this.world = world;
    this.isReset = (node, one) =>
      node.env.incarnation > 1 &&
      uses.isMemoryOf(node, one) &&
      !this.ofSetup.has(one) &&
      !isKept(one);
    this.shared = evaluate();
    this.unused = Array.from({ length: restarts }, evaluate);
    for (const [variable, { value }] of this.shared)
      shareInstances([value, ...this.unused.map((copy) => copy.get(variable)!.value)]);
    const spare = withoutSetup.length > 0 ? evaluate() : undefined;
    this.discarded = new Map(withoutSetup.map((one) => [one, spare!.get(one)!]));
  }

  cellOf(variable: SharedVariable): Cell {
    const user = userIn(this.world);
    const shared = this.shared.get(variable);
    if (shared === undefined) return variable;
    if (user !== 'setup') this.passOnSetup();
    else if (this.discarded.has(variable)) return this.discarded.get(variable)!;
    else if (!this.beforeSetup.has(variable))
      this.beforeSetup.set(variable, snapshotOf(shared.value));
    if (typeof user === 'string' || !this.isReset(user, variable)) return shared;
    if (!this.copies.has(user)) {
      this.isShortOfCopies ||= this.unused.length === 0;
      this.copies.set(user, this.unused.pop() ?? this.shared);
    }
    return this.copies.get(user)!.get(variable)!;
  }

  /** Gives every process the values that `setup` has stored, which are its configuration. */
  private passOnSetup(): void {
    for (const [variable, before] of this.beforeSetup) {
      const { value } = this.shared.get(variable)!;
      if (matchesSnapshot(value, before)) continue;
      if (!isData(value)) this.ofSetup.add(variable);
      else for (const copy of this.unused) copy.get(variable)!.value = copyData(value);
    }
    this.beforeSetup.clear();
  }
}

/**
 * Makes each evaluation of a class accept the instances of the others. A restarted node has both
 * its own variables and those that it shares with the test, so `instanceof` would otherwise fail.
 */
function shareInstances(evaluations: readonly unknown[]): void {
  const classes = [...new Set(evaluations)].filter((one) => typeof one === 'function');
  if (classes.length < 2) return;
  for (const own of classes.filter((one) => !Object.hasOwn(one, Symbol.hasInstance))) {
    const inherited = own[Symbol.hasInstance];
    // A subclass inherits this function, but must not accept the instances of its parent.
    function value(this: unknown, object: unknown): boolean {
      return (this === own ? classes : [this]).some((one) => inherited.call(one, object));
    }
    Reflect.defineProperty(own, Symbol.hasInstance, { value });
  }
}

/** Returns true if a value and its copy have no object in common. */
function isData(value: unknown): boolean {
  const [{ objects }, { objects: copied }] = [snapshotOf(value), snapshotOf(copyData(value))];
  return objects !== undefined && [...objects.keys()].every((one) => !copied!.has(one));
}
