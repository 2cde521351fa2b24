import type { FaultAction } from '../../../../sim/index.ts';
import { parseFaults } from '../../../definitions/files/plan-file.ts';
import { fewerNames } from './minimise.ts';
import type { Pass } from './passes.ts';
import { withFault } from './edit-plan.ts';

/**
 * Removes from each fault the node names that the failure does not need. A client can be removed
 * from the plan only once no fault names it.
 */
export const fewerTargets: Pass = async (plan, { fails }) => {
  let fewer = plan;
  for (const [i, action] of plan.faults.entries()) {
    for (const [field, value] of Object.entries(action)) {
      const targets = await fewerNames(value, async (some) => {
        const change = { [field]: some };
        return isAction({ ...action, ...change }) && (await fails(withFault(fewer, i, change)));
      });
      fewer = withFault(fewer, i, { [field]: targets });
    }
  }
  return fewer;
};

/** Returns true if the fault is still valid. Some kinds have lists with a minimum length. */
function isAction(action: FaultAction): boolean {
  try {
    return parseFaults(JSON.stringify([action]), action.id).length === 1;
  } catch {
    return false;
  }
}
