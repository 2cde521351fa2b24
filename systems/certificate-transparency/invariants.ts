import type { EventInvariant, EventSource, Tester } from '../../framework/authoring/index.ts';
import { Signatures } from '../parts/signatures.ts';
import type { CtParams } from './workload.ts';

/**
 * The events that the checks of Certificate Transparency use. Faultlab records them, so an
 * implementation does not report them itself.
 */
export type CtEvent =
  | { readonly type: 'lied' }
  | { readonly type: 'accused'; readonly reason: string }
  /**
   * `accepted`: a browser accepted a forged certificate. `discovered`: the monitor reported a
   * forged certificate to the owner of the domain name.
   */
  | { readonly type: 'accepted' | 'discovered'; readonly serial: string };

/**
 * Holds the simulated signatures of one run. Also tracks which nodes have accused the log, and
 * which forged certificates browsers have accepted and the monitor has discovered.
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
  isObserved: true,
  start:
    (observer) =>
    (event, { node }) => {
      if (event.type !== 'accused' || observer.hasLied) return undefined;
      return `${node} accused the log, which has not lied: ${event.reason}`;
    },
};

/**
 * The number of gossip intervals, per auditor, within which evidence of a lie must reach the
 * monitor. The limit is generous because auditors choose their gossip partners at random.
 */
const ROUNDS_PER_NODE = 40;

/**
 * Waits until `isDone` returns true, or until the time that the handout gives the auditors has
 * passed. Returns that time limit in ms.
 */
export async function waitForAuditors(
  t: Tester<CtParams, unknown>,
  isDone: () => boolean,
): Promise<number> {
  const { mergeMs, gossipMs, browsers } = t.params;
  const limitMs = mergeMs + ROUNDS_PER_NODE * (browsers + 1) * gossipMs;
  const untilMs = t.now() + limitMs;
  // Wait at least for the merge delay, so that browsers can check the inclusion of the last
  // certificates that they accepted.
  await t.sleep(mergeMs + 2 * gossipMs);
  while (!isDone() && t.now() < untilMs) await t.sleep(gossipMs);
  return limitMs;
}

/**
 * Asserts that the monitor either finds every forged certificate that a browser has accepted, or
 * accuses the log of lying.
 */
export async function expectForgeriesExposed(
  t: Tester<CtParams, unknown>,
  { accepted, discovered, accusers }: CtObserver,
): Promise<void> {
  const hidden = (): [serial: string, browser: string] | undefined =>
    accusers.has('monitor') ? undefined : [...accepted].find(([serial]) => !discovered.has(serial));
  const limitMs = await waitForAuditors(t, () => hidden() === undefined);
  const [serial, browser] = hidden() ?? [];
  t.expect('a forged certificate is exposed', serial === undefined, () => {
    return {
      message:
        `${browser} accepted the forged certificate ${serial}, but after ${limitMs} ms the ` +
        'monitor has neither found the certificate nor accused the log',
      kind: 'hidden',
    };
  });
}
