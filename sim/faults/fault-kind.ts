import type { DiskStore } from '../disk/disk-store.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { LinkRule } from '../network/link-rules.ts';
import type { Network } from '../network/network.ts';
import type { Machine } from '../machine/machine.ts';
import type { Streams } from '../random/streams.ts';
import type { Buggify } from './buggify-points.ts';

/** The fields shared by all fault actions in a plan. Each kind adds its own fields. */
export interface FaultBase {
  /**
   * Unique name of the action. The names of the action's random streams contain the id, so changing
   * the id changes the run.
   */
  readonly id: string;
  /** Start time, in ms of virtual time. */
  readonly atMs: number;
  /** End time, in ms of virtual time. If absent, the fault lasts until the world is healed. */
  readonly untilMs?: number | undefined;
  /**
   * True if correct code passes without this fault, so that Faultlab may remove or move it.
   * Faultlab's generators set this field. Default: false.
   */
  readonly isOptional?: boolean | undefined;
  /**
   * True if the fault may name nodes that are added during the run. It spares a `node` that does
   * not exist yet when the fault starts. Default: false.
   */
  readonly allowsLateNodes?: boolean | undefined;
}

/** The interface through which a fault acts on the simulation. */
export interface FaultSite {
  readonly kernel: Kernel;
  readonly network: Network;
  readonly streams: Streams;
  readonly buggify: Buggify;
  machine(id: string): Machine;
  /** Activates a rule for the links that the fault may affect, and returns its removal. */
  addRule(rule: LinkRule): Lift;
  /** Returns the nodes that faults may target. */
  targets(): readonly string[];
  /** Returns true if faults must not affect this node. */
  isImmune(id: string): boolean;
  disk(id: string): DiskStore;
  /**
   * Crashes the node, and keeps it down until {@link releaseHold}.
   * @param keepsPower true to end only the process, so that no unsynced write is lost yet
   */
  crashAndHold(id: string, keepsPower?: boolean): void;
  /** Restarts the node, unless another fault is keeping it down. */
  releaseHold(id: string): void;
  /** Reports that the action has affected something, such as a message or a disk operation. */
  matched(actionId: string): void;
  /**
   * Declares that an action can meet messages or nodes and still leave the run as it would have
   * been. It then counts as ineffective unless one of its tests returns true before it ends.
   */
  changesIf(actionId: string, hasChanged: () => boolean): void;
  /** Reports that a crash point fires now. `text` describes it with the node that it crashes. */
  crashed(id: string, restartUs: number, text: string): void;
}

/** A validation error in a fault action: the field and the reason. */
export interface Problem {
  readonly field: string;
  readonly why: string;
}

/** A function that ends an active fault. */
export type Lift = () => void;

/** The implementation of one kind of fault. Each kind has its own file in this folder. */
export interface FaultKind<A extends FaultBase> {
  /**
   * Returns true if the fault can be active without affecting anything, such as message loss on an
   * unused link. Such a fault is reported as having no effect until it calls `site.matched`.
   */
  isAwaited?(action: A): boolean;
  /** Validates the kind-specific fields. Targets and times are validated elsewhere. */
  problem?(action: A): Problem | undefined;
  /** Returns a short description for traces and tables, such as `crash s0`. */
  describe(action: A, style?: Network['profile']['style']): string;
  /**
   * Starts the fault, and returns a function that ends it. The action's targets are already
   * resolved to node names, which `nodesOf` returns.
   */
  start(site: FaultSite, action: A): Lift;
}

/** Validates an optional probability in parts per million. */
export function ppmProblem(field: string, ppm: number | undefined): Problem | undefined {
  if (ppm === undefined) return undefined;
  if (Number.isInteger(ppm) && ppm >= 0 && ppm <= 1_000_000) return undefined;
  return { field, why: `expected parts per million as an integer from 0 to 1000000, got ${ppm}` };
}

/** Validates an optional [min, max] range of integer ms. */
export function rangeProblem(
  field: string,
  range: readonly [number, number] | undefined,
): Problem | undefined {
  if (range === undefined) return undefined;
  const isPair = Array.isArray(range) && range.length === 2;
  const [lo, hi] = isPair ? range : [Number.NaN, Number.NaN];
  const isWhole = Number.isInteger(lo) && Number.isInteger(hi);
  if (isWhole && lo >= 0 && lo <= hi && hi <= 3_600_000) return undefined;
  return {
    field,
    why: `expected [min, max] in integer ms from 0 to 3600000, got ${formatValue(range)}`,
  };
}

/** Validates an optional list of at least `least` names, each in `known` if that is given. */
export function namesProblem(
  field: string,
  names: readonly string[] | undefined,
  known?: readonly string[],
  least: number = 0,
): Problem | undefined {
  if (names === undefined) return undefined;
  const isName = (name: unknown): boolean =>
    typeof name === 'string' && known?.includes(name) !== false;
  if (Array.isArray(names) && names.length >= least && names.every(isName)) return undefined;
  return {
    field,
    why: `expected a list of ${known?.join(', ') ?? 'names'}, got ${formatValue(names)}`,
  };
}

export function flagProblem(field: string, flag: boolean | undefined): Problem | undefined {
  if (flag === undefined || typeof flag === 'boolean') return undefined;
  return { field, why: `expected true or false, got ${formatValue(flag)}` };
}

export function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`;
  if (typeof value === 'object' || typeof value === 'string') return JSON.stringify(value);
  return String(value);
}

/** Formats parts per million as a percentage, such as `2.5%`. */
export function percentText(ppm: number): string {
  return `${ppm / 10_000}%`;
}

/** Formats a range, or its only value. */
export function rangeText([min, max]: readonly [number, number]): string {
  return min === max ? String(min) : `${min}-${max}`;
}
