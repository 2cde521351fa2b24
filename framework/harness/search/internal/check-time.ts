/**
 * Finds out when a script starts its final checks. A late message has to arrive before then, or the
 * checks cannot see its effect.
 */
import type { TraceRecord } from '../../../../sim/index.ts';
import { TESTER } from '../../run/scenario-tester.ts';

export class CheckTime {
  private wokenUs = 0;
  private calledUs = 0;
  private endUs = 0;

  record({ kind, node, timeUs }: TraceRecord): void {
    this.endUs = timeUs;
    if (node !== TESTER) return;
    if (kind === 'timer' || kind === 'wake') this.wokenUs = timeUs;
    if (kind === 'send') this.calledUs = timeUs;
  }

  /**
   * Returns the start of the checks that follow `timeUs`, or undefined if the run ends first. That
   * is the time at which the script heals the world, or else at which it last stops waiting, or
   * else at which it makes its last call.
   */
  after(timeUs: number, healedMs: number = 0): number | undefined {
    const times = [Math.round(1000 * healedMs), this.wokenUs, this.calledUs, this.endUs];
    return times.find((atUs) => atUs > timeUs);
  }
}
