import { test } from 'vitest';
import { expectCompletePlan, planned } from '../testing/complete-plan.ts';

test.each(planned)('%s runs to completion from its saved plan', async (name) => {
  await expectCompletePlan(name);
});
