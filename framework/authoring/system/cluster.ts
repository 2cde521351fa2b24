import type { Env } from '../../../sim/index.ts';
import { runsReference } from '../../definitions/define/fleet.ts';
import { expectClientsDone, waitForFaults, type Phases } from '../../definitions/define/phases.ts';
import { DEPOSITIONS } from '../../definitions/define/plan.ts';
import type { Layers } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { TESTER } from '../../harness/run/scenario-tester.ts';
import {
  activateReplacements,
  AWKWARD_INPUTS,
  withReplacements,
} from '../workload/awkward-inputs.ts';
import { ADVERSARY, startLying } from './adversary.ts';
import { expectServed, toleratedLoss } from './outages.ts';
import { enforceRestrictions } from './restrictions.ts';
import { lastFaultEndMs } from './standard-faults.ts';
import type { ClientSide, Cluster, NodeContext, SystemModel } from './definition.ts';
import { checksEvents, EventDispatcher, type SystemEvent } from './events.ts';
import { whileProgressing } from '../../definitions/define/progress.ts';
import { healProfile } from '../../definitions/define/environment.ts';

/**
 * A system's definition with the overrides of one scenario applied. Its type parameters are widened
 * to general types, so that the same code can run any system.
 */
export interface ResolvedSystem
  extends
    SystemModel<Phases, Layers, unknown, SystemEvent>,
    ClientSide<Phases, Layers, unknown, SystemEvent, unknown, unknown> {
  readonly layers: Layers;
  readonly contract: Readonly<Record<string, readonly string[]>>;
  observer?(t: Tester<Phases, Layers>): unknown;
}

/**
 * Builds the servers and clients of a system. It also provides the standard ways to end a run:
 * `audit` and `healAndFinish`.
 */
export class SystemCluster implements Cluster {
  readonly observer: unknown;
  private readonly t: Tester<Phases, Layers>;
  private readonly system: ResolvedSystem;
  private readonly events: EventDispatcher<SystemEvent, unknown, Phases>;
  private readonly clients: readonly string[];
  private isAudited = false;

  constructor(t: Tester<Phases, Layers>, system: ResolvedSystem) {
    this.t = t;
    this.system = system;
    this.observer = system.observer?.(t);
    const invariants = system.invariants?.filter(
      ({ isObserved }) => isObserved === true || checksEvents(t.params),
    );
    const isReference = runsReference(t, system.layers, Object.keys(system.contract));
    this.events = new EventDispatcher(t, this.observer, invariants ?? [], isReference);
    if (system.adversary !== undefined) startLying(t, system.adversary, this.observer);
    enforceRestrictions(t, system.roles);
    activateReplacements(t, isReference);
    const servers = this.addServers(isReference);
    const otherEntries = new Set([...servers, ADVERSARY, DEPOSITIONS, AWKWARD_INPUTS]);
    const clients = t.clients.filter(({ id }) => !otherEntries.has(id));
    this.clients = clients.map(({ id }) => id);
    for (const [index, client] of clients.entries()) {
      system.workload.addClient(t, withReplacements(t, client), (env) => this.connect(env, index));
    }
  }

  async audit(): Promise<void> {
    await this.t.clientsDone();
    await this.system.workload.audit(this.t, (env) => this.connect(env, 0));
  }

  async healAndFinish(atMs?: number): Promise<void> {
    const { t, system } = this;
    const { warmUpMs, chaosMs, convergeMs, safetyOnly } = t.params;
    await waitForFaults(t, atMs ?? warmUpMs + chaosMs, () => system.unrecoverable?.(t, this));
    if (safetyOnly) return;
    t.heal();
    await t.faultPhase?.settle?.();
    const areDone = this.isAudited || (await whileProgressing(t, convergeMs, this.audit()));
    if (this.isExcused()) return;
    if (!areDone) await t.faultPhase?.endIfExcused();
    expectClientsDone(t, areDone);
    await system.afterHealing?.(t, this);
  }

  async finishDuringOutage(): Promise<void> {
    const { t, system } = this;
    const { faults } = t.plan;
    const lost = toleratedLoss(faults, system.tolerates?.(t.params) ?? []);
    await t.sleep(Math.max(0, lastFaultEndMs(faults) + 1 - t.world.now()));
    if (lost === undefined) t.count('not checked: the system does not tolerate these faults');
    else if (!t.params.safetyOnly) {
      // The audit waits for all clients, so it has to wait for the repair if some of them are lost.
      const remaining = this.clients.filter((id) => !lost.includes(id));
      const canAudit = remaining.length === this.clients.length;
      const work = canAudit ? this.audit() : Promise.all(remaining.map((id) => this.exitOf(id)));
      const areDone = await whileProgressing(t, t.params.convergeMs, work);
      if (this.isExcused()) return;
      expectServed(t, lost, areDone);
      this.isAudited = canAudit;
    }
    await this.healAndFinish(t.world.now());
  }

  /** Returns true if the system does not have to recover from the run's faults, and records why. */
  private isExcused(): boolean {
    const excuse = this.system.unrecoverable?.(this.t, this);
    if (excuse === undefined) return false;
    this.t.count(excuse);
    this.t.faultPhase?.skipRecovery(excuse);
    return true;
  }

  /** Resolves on the tester's node when a client's program has returned. */
  private exitOf(client: string): Promise<void> {
    const { world } = this.t;
    return new Promise((resolve) => {
      world.machine(client).whenDone(() => world.machine(TESTER).currentIncarnation?.wake(resolve));
    });
  }

  uncheckedInvariants(): string[] {
    return this.events.unchecked();
  }

  /** Adds the nodes of all roles, and returns their names. */
  private addServers(isReference: boolean): string[] {
    const { t, system } = this;
    return Object.values(system.roles).flatMap((role) =>
      role.nodes(t.params).map((id, index) => {
        const isSynchronous = isReference && role.isSynchronous === true;
        const options = { isSynchronous, ...role.options?.(id, t.params) };
        t.addNode(id, (env) => role.start(env, this.contextOf(env, index)), options);
        return id;
      }),
    );
  }

  private connect(env: Env, index: number): unknown {
    return this.system.client(env, this.contextOf(env, index));
  }

  private contextOf(env: Env, index: number): NodeContext<Phases, Layers, unknown, SystemEvent> {
    const { t, observer } = this;
    const report = this.events.reporterFor(env);
    return { params: t.params, layers: t.layers(env), observer, report, index, t };
  }
}

/**
 * Like {@link Cluster.healAndFinish}, but also switches to the `lan` network profile, or from a
 * profile of the labs to `lab-reliable`. Use it as the `run` of a scenario whose protocol promises
 * progress only once messages arrive in time.
 */
export async function healToLan(t: Tester<Phases, unknown>, cluster: Cluster): Promise<void> {
  const { warmUpMs, chaosMs, safetyOnly } = t.params;
  await waitForFaults(t, t.now() + warmUpMs + chaosMs);
  if (!safetyOnly) healProfile(t.world);
  await cluster.healAndFinish();
}
