import { z } from 'zod';

/** The `rules` parameter of official tests, which can turn off Faultlab's stricter checks. */
export const rulesField: z.ZodDefault<z.ZodEnum<{ all: 'all'; course: 'course' }>> = z
  .enum(['all', 'course'])
  .default('all')
  .describe('"course" runs only the checks of the course\'s own test');

/** Returns true if the parameters turn off the checks that are stricter than the course's. */
export function hasCourseRules(params: unknown): boolean {
  return (params as { readonly rules?: unknown } | undefined)?.rules === 'course';
}
