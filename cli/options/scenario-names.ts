import { withoutAlias } from '../../framework/definitions/define/lab-alias.ts';
import { UsageError } from '../../framework/common/usage-error.ts';

/** Returns true if the name matches a pattern in which `*` stands for any characters. */
export function matchesPattern(name: string, pattern: string): boolean {
  const parts = pattern.split('*').map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join('.*')}$`).test(name);
}

/**
 * Expands patterns such as `raft/*` to scenario names. Returns a word without `*` unchanged.
 * @throws UsageError if a pattern matches no scenario
 */
export async function scenariosLike(words: readonly string[]): Promise<readonly string[]> {
  if (!words.some((word) => word.includes('*'))) return words;
  const { packs } = await import('../../scenarios/loaded-packs.ts');
  const names = packs.flatMap((pack) => pack.scenarios.map(({ name }) => name));
  return words.flatMap((word) => {
    const matches = (name: string): boolean =>
      matchesPattern(name, word) || matchesPattern(name, withoutAlias(word));
    const found = word.includes('*') ? names.filter(matches) : [word];
    if (found.length > 0) return found;
    throw new UsageError(`no scenario matches "${word}". Run "faultlab list" to see the names.`);
  });
}
