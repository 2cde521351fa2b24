import { z } from 'zod';
import { worldChoices } from '../define/world-choices.ts';
import { faultAction } from '../files/fault-file.ts';
import { messageOverride, planFormat } from '../files/plan-file.ts';
import { WishError, type Wish } from './wish.ts';

const choice = z.string().optional();

const wish: z.ZodType<Wish> = z.strictObject({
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
export function readWish(value: unknown): Wish {
  const read = wish.safeParse(value);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw new WishError(`${issue?.path.join('.') || 'the run'}: ${issue?.message}`);
}
