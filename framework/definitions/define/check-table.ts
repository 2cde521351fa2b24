/** Merges the fields in which a scenario classifies its checks. No other module reads them. */
import type { CheckClass } from './check-class.ts';
import { storedCheckName } from './stored-check-names.ts';
import type { CheckFields } from './scenario-fields.ts';

/** A check's class, or one of the lists of {@link CheckFields} that contain the check. */
export type CheckTag = CheckClass | 'stricter' | 'observer' | 'event' | 'essential';

type Fields = Omit<CheckFields<never>, 'unchecked'>;

const tables = new WeakMap<Fields, CheckTable>();

/** The tags of a scenario's checks. A renamed check has the same tags under both of its names. */
export class CheckTable {
  /** For each tag, maps the stored names of its checks to the names that the scenario uses. */
  private readonly checks = new Map<CheckTag, Map<string, string>>();

  private constructor(fields: Fields) {
    for (const [name, tag] of Object.entries(fields.checkClasses ?? {})) this.add(tag, [name]);
    this.add('stricter', fields.stricter);
    this.add('observer', fields.observers);
    this.add('event', fields.eventChecks);
    this.add('essential', fields.essentialChecks);
  }

  static of(scenario: Fields = {}): CheckTable {
    if (!tables.has(scenario)) tables.set(scenario, new CheckTable(scenario));
    return tables.get(scenario)!;
  }

  has(check: string, tag: CheckTag): boolean {
    return this.checks.get(tag)?.has(storedCheckName(check)) ?? false;
  }

  /** Returns the names of the checks with a tag, or undefined if the scenario has no such list. */
  namesWith(tag: CheckTag): string[] | undefined {
    const checks = this.checks.get(tag);
    return checks && [...checks.values()];
  }

  private add(tag: CheckTag, names: readonly string[] | undefined): void {
    if (names === undefined) return;
    const checks = this.checks.get(tag) ?? new Map<string, string>();
    for (const name of names) checks.set(storedCheckName(name), name);
    this.checks.set(tag, checks);
  }
}
