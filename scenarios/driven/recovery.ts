/** Continues a run after the test's body, and checks that the cluster recovers. */
import { whileProgressing } from '../../framework/definitions/define/progress.ts';
import type { Deadlines } from './deadlines.ts';
import { refuseChangedLock } from './changed-lock.ts';
import { PHASES } from './neighbours.ts';
import type { Session } from './session.ts';

/** The final check of a lab's chaos scenario. */
export interface Recovery {
  /** The name of the check. */
  readonly check: string;
  /**
   * Resolves once the healed cluster has recovered.
   * @param progress its `lacks` field is set to the condition that is not met yet
   */
  wait(progress: { lacks: string }): Promise<unknown>;
}

/** Ends all faults at `atMs` or at once, whichever is later, and makes the lab's final check. */
export async function expectRecovery(
  session: Session,
  recovery: Recovery,
  atMs: number,
): Promise<void> {
  const { t } = session;
  await t.sleep(Math.max(0, atMs - t.now()));
  session.onHeal?.();
  t.heal();
  // A call that the body has left behind may poll forever, so that the servers would never agree.
  for (const id of session.lateClients) t.world.machine(id).pause();
  const limitMs = Math.max(PHASES.convergeMs, (t.params as Deadlines).callTimeoutMs);
  const progress = { lacks: 'the neighbours had not finished' };
  const isDone = await whileProgressing(t, limitMs, recovery.wait(progress));
  if (!isDone && refuseChangedLock(session)) return;
  t.expectInTime(recovery.check, isDone, () => ({
    kind: progress.lacks,
    message:
      `the cluster had not recovered ${limitMs / 1000} s after the test's body and all faults ` +
      `had ended: ${progress.lacks}`,
  }));
}
