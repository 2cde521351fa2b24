/** The ways in which a trigger can disturb a node. */
import type { InterceptedMessage, OverrideFate } from '../../../../sim/index.ts';
import type { AutoFaultKind } from '../../../definitions/define/auto-faults.ts';
import type { Injector } from './injector.ts';
import { nodeFaults, type NodeFault, type Start } from './machine-faults.ts';

export interface Action {
  /** The setting of `autoFaults` that must allow the action. */
  readonly setting: AutoFaultKind;
  readonly start?: Start;
  /** Decides the fate of the messages that are sent in the rest of the current event. */
  onMessage?(injector: Injector, message: InterceptedMessage): OverrideFate | undefined;
}

/** Lets a message arrive when the state that it describes may be long gone, or not at all. */
function linger(injector: Injector, message: InterceptedMessage): OverrideFate | undefined {
  if (injector.random.chance(1, 4)) return injector.withhold(message);
  return injector.delay(message, injector.drawMs(0, 5));
}

export const actions: Readonly<Record<NodeFault | 'linger' | 'forget', Action>> = {
  isolate: { setting: 'partition', start: nodeFaults.isolate },
  split: { setting: 'partition', start: nodeFaults.split },
  cut: { setting: 'loss', start: nodeFaults.cut },
  hold: { setting: 'delay', start: nodeFaults.hold },
  linger: { setting: 'delay', onMessage: linger },
  repeat: { setting: 'duplicate', start: nodeFaults.repeat },
  crash: { setting: 'crash', start: nodeFaults.crash },
  restart: { setting: 'crash', start: nodeFaults.restart },
  // The messages of the previous incarnation arrive after the node has recovered.
  forget: { setting: 'crash', start: nodeFaults.restart, onMessage: linger },
  pause: { setting: 'pause', start: nodeFaults.pause },
  skew: { setting: 'clock', start: nodeFaults.skew },
  halfOpen: { setting: 'halfOpen', start: nodeFaults.halfOpen },
  reset: { setting: 'reset', start: nodeFaults.reset },
  terminate: { setting: 'terminate', start: nodeFaults.terminate },
};
