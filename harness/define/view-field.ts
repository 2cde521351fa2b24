import { z } from 'zod';

/** The `view` parameter of scenarios that can also run without inspecting the servers' state. */
export const viewField: z.ZodDefault<z.ZodBoolean> = z
  .boolean()
  .default(true)
  .describe("check the servers' internal state; false runs only black-box checks");
