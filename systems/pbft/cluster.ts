/**
 * Sets up a run: the signing keys, the Byzantine replicas ("liars"), the correct replicas and the
 * clients.
 */
import { z } from 'zod';
import {
  type EventSource,
  fleet,
  liarsOf,
  type Report,
  type Reseal,
  type Tester,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { IdealHash } from '../parts/ideal-hash.ts';
import { Signatures } from '../parts/signatures.ts';
import { Client } from './client.ts';
import type { Group, PbftEvent, PrePrepare } from './contract.ts';
import { type Lie, LIES, lying } from './liar.ts';
import type { PbftLayers } from './reference.ts';

export interface GroupParams {
  readonly f: number;
  readonly checkpointEvery: number;
  readonly timeoutMs: number;
  readonly repeatMs: number;
}

/** Returns the names of the 3f + 1 replicas. */
export function replicasOf(f: number): string[] {
  return fleet('r', 3 * f + 1);
}

const lieIntent = z.strictObject({ op: z.enum(LIES) });

/** The state that the nodes and invariants of one run share. */
export class PbftObserver {
  readonly group: Group;
  /**
   * The ways in which each Byzantine replica misbehaves, by replica name. They come from the run's
   * plan, which stores a Byzantine replica like a client, with one operation per misbehaviour.
   */
  readonly liars: ReadonlyMap<string, readonly Lie[]>;
  /** All Byzantine replicas: those in `liars`, and those whose messages get derived lies. */
  readonly faulty: ReadonlySet<string>;
  /** The unwrapped environment of each replica in `liars`, through which a scenario can send. */
  readonly liarEnvs: Map<string, Env> = new Map();
  /**
   * True once a quorum of Byzantine replicas has proved a checkpoint that no requests led to. The
   * checks on messages cannot explain what a correct replica sends after that, so they stop.
   */
  hasInventedCheckpoint: boolean = false;
  readonly keys: Signatures = new Signatures();
  readonly clientKeys: Signatures = new Signatures();
  private readonly t: Tester<GroupParams, unknown>;
  /** The newest view that a correct replica has reported entering. */
  private view = 0;

  constructor(t: Tester<GroupParams, unknown>) {
    const { f, checkpointEvery } = t.params;
    const { keys, clientKeys } = this;
    const replicas = replicasOf(f);
    this.t = t;
    this.group = { replicas, f, checkpointEvery, hash: new IdealHash(), keys, clientKeys };
    this.liars = new Map(
      t.clients
        .filter(({ id }) => replicas.includes(id))
        .map((liar) => [liar.id, t.intentsOf(liar, lieIntent).map(({ op }) => op)]),
    );
    this.faulty = new Set([...this.liars.keys(), ...liarsOf(t)]);
  }

  /**
   * Starts a replica. If the replica is Byzantine, its messages are falsified, and the events that
   * it reports are discarded, because the invariants apply only to correct replicas.
   */
  startReplica(env: Env, { makePbftReplica, rules }: PbftLayers, report: Report<PbftEvent>): void {
    const { group } = this;
    const { timeoutMs, repeatMs } = this.t.params;
    const sign = this.keys.signer(env.id);
    const lies = this.liars.get(env.id);
    if (lies !== undefined) this.liarEnvs.set(env.id, env);
    const config = {
      group,
      sign,
      timeoutMs,
      repeatMs,
      report: this.faulty.has(env.id) ? (): void => {} : report,
    };
    makePbftReplica(lies === undefined ? env : lying(env, lies, group, sign), config, rules);
  }

  connect(env: Env, { rules }: PbftLayers): Client {
    const sign = this.clientKeys.signer(env.id);
    return new Client(env, this.group, sign, rules, 2 * this.t.params.repeatMs);
  }

  /**
   * Returns the function that repairs a derived lie. It signs in the names of `liars`, and gives a
   * pre-prepare whose request has been replaced the digest of the new request.
   */
  resealer(liars: readonly string[]): Reseal {
    const resign = this.keys.resigner(liars);
    return (changed, original) => {
      const { request } = changed as Partial<PrePrepare>;
      if (request === (original as Partial<PrePrepare>).request) return resign(changed, original);
      return { ...changed, digest: this.group.hash.of(request) };
    };
  }

  /** Returns the primary of the newest view, followed by the primaries of the next views. */
  inOrderOfViews(): string[] {
    const { replicas } = this.group;
    return replicas.map((_, i) => replicas[(this.view + i) % replicas.length]!);
  }

  /** Records each 'accepted', 'prepared' and 'committed' event for display in the viewer. */
  onEvent(event: PbftEvent, { node }: EventSource): void {
    if (event.type === 'entered') this.view = Math.max(this.view, event.view);
    if ('view' in event && 'n' in event) this.t.reveal('votes', node, () => event);
  }
}
