import type { EventInvariant, EventSource, Tester } from '../../harness/index.ts';
import { Signatures } from '../parts/signatures.ts';
import type { CtParams } from './workload.ts';

/** The events that Faultlab records when an implementation calls the functions in its `config`. */
export type CtEvent =
  | { readonly type: 'lied' }
  | { readonly type: 'accused'; readonly reason: string }
  /** A browser accepted a forged certificate, or the monitor showed one to the name's owner. */
  | { readonly type: 'accepted' | 'discovered'; readonly serial: string };

/**
 * Holds the signatures of one run, and tracks the accusations and the forged certificates that
 * browsers have accepted or the monitor has discovered.
 */
export class CtObserver {
  readonly signatures: Signatures = new Signatures();
  hasLied = false;
  readonly accusers: Set<string> = new Set();
  /** The browser that accepted each forged certificate, by serial number. */
  readonly accepted: Map<string, string> = new Map();
  readonly discovered: Set<string> = new Set();

  onEvent(event: CtEvent, { node }: EventSource): void {
    if (event.type === 'lied') this.hasLied = true;
    if (event.type === 'accused') this.accusers.add(node);
    if (event.type === 'accepted') this.accepted.set(event.serial, node);
    if (event.type === 'discovered') this.discovered.add(event.serial);
  }
}

export const noFalseAccusation: EventInvariant<CtEvent, CtObserver> = {
  name: 'an honest log is never accused',
  needs: [],
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'accused' || observer.hasLied) return undefined;
      return `${node} accused the log, which has not lied: ${event.reason}`;
    },
};

/**
 * Gossip is random, so evidence gets this many gossip intervals per auditor to reach the monitor.
 */
const ROUNDS_PER_NODE = 40;

/** Asserts that the monitor finds every forged certificate in use, or gets proof of a lie. */
export async function expectForgeriesExposed(
  t: Tester<CtParams, unknown>,
  { accepted, discovered, accusers }: CtObserver,
): Promise<void> {
  const { mergeMs, gossipMs, browsers } = t.params;
  const hidden = (): [serial: string, browser: string] | undefined =>
    accusers.has('monitor') ? undefined : [...accepted].find(([serial]) => !discovered.has(serial));
  const limitMs = mergeMs + ROUNDS_PER_NODE * (browsers + 1) * gossipMs;
  const untilMs = t.world.now() + limitMs;
  // Always wait for the merge delay, so that the browsers check their last SCTs.
  await t.sleep(mergeMs + 2 * gossipMs);
  while (hidden() !== undefined && t.world.now() < untilMs) await t.sleep(gossipMs);
  const [serial, browser] = hidden() ?? [];
  t.expect('a forged certificate is exposed', serial === undefined, () => {
    const monitor = `after ${limitMs} ms the monitor has neither found it nor accused the log`;
    return {
      message: `${browser} accepted the forged certificate ${serial}, but ${monitor}`,
      kind: 'hidden',
    };
  });
}
