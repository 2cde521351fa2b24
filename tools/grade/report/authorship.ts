import type { Authorship } from '../authorship.ts';
import type { Coverage } from '../coverage.ts';
import type { Grade } from '../grade-rows.ts';
import { counted } from '../../../framework/report/text/run.ts';

const LABELS: readonly (readonly [Authorship['author'], string])[] = [
  ['user', 'Your code'],
  ['mixed', "Partly Faultlab's code"],
  ['imported', 'Imported from Faultlab'],
  ['reference', "Faultlab's code"],
];

/** Returns sentences such as "Your code: raft, rsm. Faultlab's code: kvraft." */
export function authorshipText(authorship: readonly Authorship[]): string {
  return LABELS.flatMap(([author, label]) => {
    const names = authorship.filter((one) => one.author === author).map((one) => one.component);
    return names.length === 0 ? [] : [`${label}: ${[...new Set(names)].join(', ')}.`];
  }).join(' ');
}

/** Returns one sentence for each reason why tests earn no points. */
export function unearnedTexts(unearned: Coverage['unearned'] = []): string[] {
  return unearned.map(
    ({ reason, tests }) => `No points for ${counted(tests, 'test')}, because ${reason}.`,
  );
}

/** Returns one sentence for each limit on the points of a system or a part of a lab. */
export function capTexts({ caps = [] }: Pick<Grade, 'caps'>): string[] {
  return caps
    .filter((cap) => !caps.some(({ unit, score }) => unit === cap.unit && score < cap.score))
    .map(
      ({ unit, score, reason }) => `The score of ${unit} is at most ${score}, because ${reason}.`,
    );
}
