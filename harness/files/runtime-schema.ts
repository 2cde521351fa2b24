import { z } from 'zod';
import type { CodeRuntime } from '../define/code-runtime.ts';

/** The `runtime` field of plan files and sweep headers. */
export const runtimeSchema: z.ZodType<CodeRuntime> = z.strictObject({
  version: z.string(),
  variables: z.record(z.string(), z.string()),
});
