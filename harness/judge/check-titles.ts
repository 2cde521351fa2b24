/**
 * Titles of checks, by check name. A check's name cannot be reworded, because saved results and
 * regressions contain it. If the name is unclear, a title replaces it in reports. A title states
 * what should be true, such as "a leader is elected within 5 s".
 */
export type CheckTitles = Readonly<Record<string, string>>;

/**
 * The prefix of a check's name if the check is only an assumption of the test. Faults that the user
 * adds can make such a check fail without breaking a safety guarantee.
 */
export const PREMISE = 'premise: ';

/** The titles of the checks that the harness and its workloads define. */
const COMMON_TITLES: CheckTitles = {
  linearizable: 'the history is linearizable',
  'linearizable accounts': 'the operations on each account are linearizable',
  'strictly serializable': 'the transactions are strictly serializable',
  'consistency level': 'the history satisfies the promised consistency level',
  'the order of the servers': 'the order that the servers report explains every result',
  'the run comes to an end': 'the run finishes',
  'clients finish once the world has healed': 'all clients finish after the faults have ended',
  'all locks come free': 'all locks are released after the last transaction',
  'clerks do not give up': 'a clerk retries until it gets a reply',
};

/** Returns the title of a check, or undefined if reports should print its name. */
export function titleOfCheck(name: string, titles: CheckTitles = {}): string | undefined {
  if (name.startsWith(PREMISE)) {
    const check = name.slice(PREMISE.length);
    return `${titleOfCheck(check, titles) ?? check} (an assumption of the test)`;
  }
  return [titles, COMMON_TITLES].find((table) => Object.hasOwn(table, name))?.[name];
}
