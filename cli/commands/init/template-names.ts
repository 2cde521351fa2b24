import { systemNames } from '../../../scenarios/node-system-names.ts';
import { LAB_NAMES } from '../../options/lab-names.ts';

/** The skeleton of one lab. */
export interface LabTemplate {
  /** The name that `init` takes. */
  readonly name: string;
  readonly lab: number;
  /** The files that the student completes. */
  readonly sources: readonly string[];
}

const LABS: readonly LabTemplate[] = LAB_NAMES.map((name, index) => ({
  name,
  lab: index + 1,
  sources: name === 'kvraft' ? ['rsm.ts', 'kvraft.ts'] : [`${name}.ts`],
}));

/** The name of the template that contains all labs. */
const ALL_LABS = 'labs';

/** The name of the template for a user's own system. */
export const OWN_SYSTEM = 'system';

/** Returns the labs that a template contains, in course order. A system's template has none. */
export function labsIn(template: string): readonly LabTemplate[] {
  return LABS.filter(({ name }) => template === ALL_LABS || template === name);
}

/** Returns the names that `init` accepts. */
export function templateNames(): string[] {
  return [ALL_LABS, ...LABS.map(({ name }) => name), OWN_SYSTEM, ...systemNames()];
}
