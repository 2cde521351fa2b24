/**
 * Reads the faults of traces that were saved before version 0.5.0. Their records have only a
 * description, and no action. The patterns here describe that stored format, so they must not
 * follow changes to the descriptions.
 */
import type { StartedAction } from './started-action.ts';

/** The kinds of fault that reports distinguish, by the start of their description. */
const KINDS: readonly (readonly [RegExp, string])[] = [
  [/^crash /, 'crash'],
  [/^pause /, 'pause'],
  [/^delay /, 'delay'],
  [/^hold up /, 'clog'],
  [/^slow /, 'slow'],
  [/^limp /, 'limp'],
  [/^limit bandwidth /, 'bandwidth'],
  [/^limit /, 'capacity'],
];

/** @param all the nodes of the trace */
export function actionOfText(text: string, all: ReadonlySet<string>): StartedAction {
  if (text.startsWith('partition ')) {
    const groups = text.slice('partition '.length).split(' | ');
    return { kind: 'partition', groups: groups.map((group) => group.split(/,? /)) };
  }
  const [, list, link] = /^cut (?:(.+) of )?(.+)$/.exec(text) ?? [];
  if (link !== undefined) {
    const types = list?.split(', ');
    const [one, other] = link.split(/ [->] /).map(targetOf);
    if (link.includes(' > ')) return { kind: 'cut', types, from: one, to: other };
    return { kind: 'cut', types, between: other ? [one ?? [], other] : [one ?? []] };
  }
  const kind = KINDS.find(([start]) => start.test(text))?.[1] ?? '';
  const words = text.split(/[\s,|>:]+/);
  if (words.includes('nobody')) return { kind, node: [] };
  if (words.includes('all')) return { kind };
  return { kind, groups: [words.filter((word) => all.has(word))] };
}

function targetOf(names: string): string[] | undefined {
  if (names === 'all') return undefined;
  return names === 'nobody' ? [] : names.split(' ');
}
