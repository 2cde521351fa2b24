import { z } from 'zod';
import { worldChoices } from '../define/world-choices.ts';
import { faultAction } from '../files/fault-file.ts';
import { messageOverride, planFormat } from '../files/plan-file.ts';
import { RunSpecError, type RunSpec } from './run-spec.ts';

const choice = z.string().optional();

const schema: z.ZodType<RunSpec> = z.strictObject({
  scenario: z.string(),
  seed: z.string().min(1),
  plan: planFormat.schema.optional(),
  specimen: z.string().optional(),
  params: z.record(z.string(), z.json()).optional(),
  world: z.strictObject(Object.fromEntries(worldChoices.map((name) => [name, choice]))).optional(),
  edits: z
    .strictObject({
      gone: z.array(z.string()).optional(),
      faults: z.array(faultAction).optional(),
      messages: z.array(messageOverride).optional(),
    })
    .optional(),
});

/**
 * Validates a run spec from an untrusted source, such as a URL.
 * @throws RunSpecError that names the invalid field
 */
export function parseRunSpec(value: unknown): RunSpec {
  const read = schema.safeParse(value);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw new RunSpecError(`${issue?.path.join('.') || 'the run'}: ${issue?.message}`);
}
