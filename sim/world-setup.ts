/** Configures the components of a new `World` from its plan and options. */
import { Guard } from './guard/guard.ts';
import { failWithLeak } from './guard/leak.ts';
import { Strict } from './guard/strict.ts';
import { Kernel } from './kernel/kernel.ts';
import type { Watch } from './kernel/step-loop.ts';
import { InTransit } from './network/in-transit.ts';
import { Network } from './network/network.ts';
import { profileWith } from './network/profile.ts';
import type { CallRecorder } from './node/code-point.ts';
import type { Streams } from './random/streams.ts';
import type { WorldOptions } from './world-options.ts';
import type { WorldPlan } from './world-plan.ts';

export function createKernel(plan: WorldPlan, streams: Streams, options: WorldOptions): Kernel {
  const { metrics, trace, monitor } = options;
  const tiesOf = streams.withPrefix('ties');
  const tieBreak = plan.ties === 'random' ? (place: string) => tiesOf(place).uint32() : undefined;
  // Metrics are computed from the trace records, which they pass on to the trace.
  if (metrics !== undefined) metrics.next = trace;
  return new Kernel({ trace: metrics ?? trace, meter: metrics, monitor, tieBreak });
}

export function createNetwork(
  { kernel, plan, streams }: { kernel: Kernel; plan: WorldPlan; streams: Streams },
  options: WorldOptions,
): Network {
  const profile = profileWith(plan.profile, plan.network);
  const network = new Network(kernel, streams, profile, plan.overrides);
  network.isStrict = options.isStrict ?? false;
  if (options.recordFates === true) network.fates = [];
  if (plan.flushOnHeal === true) network.inTransit = new InTransit(kernel);
  network.releaseGapUs = plan.ties === 'random' ? 1 : 0;
  return network;
}

/** Wraps `record` so that it skips immune nodes, and receives the time of each env call. */
export function createRecorder(
  world: { network: Network; now(): number; isImmune(id: string): boolean },
  record: CallRecorder,
): CallRecorder {
  return (node, incarnation, call, n) => {
    if (world.isImmune(node)) return;
    const sent = world.network.fates?.length ?? 0;
    record(node, incarnation, call, n, { atMs: world.now(), sent });
  };
}

/** Returns the hooks that detect nondeterminism while node code runs. */
export function createGuards(kernel: Kernel, options: WorldOptions): Watch {
  const guards: Watch =
    options.guards === false
      ? { enter() {}, leave() {} }
      : new Guard((usedGlobal, alternative) => failWithLeak(kernel, usedGlobal, alternative));
  return options.isStrict === true ? new Strict(kernel, options.host, guards) : guards;
}
