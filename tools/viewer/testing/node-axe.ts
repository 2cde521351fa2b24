import axe from 'axe-core';
import type { Page } from 'playwright-core';

interface Found {
  readonly violations: readonly {
    readonly id: string;
    readonly nodes: readonly { readonly html: string }[];
  }[];
}

/**
 * The axe accessibility rules to check in each colour scheme. Undefined means all rules. The dark
 * scheme differs only in its colours, so only its contrast is checked.
 */
export const RULES = { light: undefined, dark: ['color-contrast'] } as const;

interface Scope {
  /** The IDs of the rules to check. Default: all rules. */
  readonly rules?: readonly string[] | undefined;
  /** A selector for the part of the page to check. Default: the whole page. */
  readonly part?: string;
}

/** Returns the accessibility violations that axe finds in a page. */
export async function problemsIn(page: Page, { rules, part }: Scope = {}): Promise<string[]> {
  // Inject axe with `evaluate`, because the content security policy would block a script element.
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
  const where = part === undefined ? 'document' : JSON.stringify(part);
  // By default, axe also computes a selector for each element that passes a rule.
  const options = JSON.stringify({ runOnly: rules, resultTypes: ['violations'] });
  const { violations } = await page.evaluate<Found>(`axe.run(${where}, ${options})`);
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html.slice(0, 200)}`);
}
