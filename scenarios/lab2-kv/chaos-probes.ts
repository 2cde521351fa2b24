import type { Probe } from '../../framework/definitions/define/check.ts';
import { oneRunIn, seen, withFault } from '../../framework/definitions/judge/probes.ts';

/** The network faults that must occur during a sweep. */
export const networkProbes: readonly Probe[] = [
  {
    name: 'a request arrived late',
    within: oneRunIn(10),
    when: withFault('delay'),
    seen: seen.late,
  },
  { name: 'a message was lost', within: oneRunIn(2), seen: seen.lost },
  { name: 'a message was held', within: 20, when: withFault('clog'), seen: seen.held },
];

/** The faults that must occur during a sweep in which the server also crashes. */
export const chaosProbes: readonly Probe[] = [
  { name: 'the server crashed', within: 20, when: withFault('crash'), seen: seen.crash },
  ...networkProbes,
  {
    name: 'a crash point was reached',
    within: oneRunIn(8),
    when: withFault('crash-point'),
    seen: seen.crashPoint,
  },
];
