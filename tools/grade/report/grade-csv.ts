import { type Grade, officialScore } from '../grade-rows.ts';
import { capTexts, unearnedTexts } from './authorship.ts';
import { VERSION } from '../../../framework/common/version.ts';
import { failureLine } from '../../../framework/report/failed-check.ts';
import { asName, csvText } from '../../../framework/report/export/csv.ts';

/**
 * Formats grades as CSV, with one row per solution and one column per part of a lab. A solution
 * that could not be loaded has an error and no score.
 * @param seeds the range of seeds of each official test, such as `1..10`
 */
export function gradesCsv(grades: readonly Grade[], seeds: string): string {
  const parts = [...new Set(grades.flatMap((grade) => grade.parts.map(({ part }) => part)))];
  const ordered = parts.toSorted();
  const heading = ['file', 'code', 'score', 'counted', 'tests', ...ordered, 'failures'];
  heading.push('remarks', 'error', 'about', 'authorship', 'official score', 'seeds', 'version');
  const rows = grades.map((grade) => {
    const { file, code = '', score, counted, tests, kinds, remarks, error, notJudged } = grade;
    const shares = ordered.map((name) => {
      const found = grade.parts.find(({ part }) => part === name);
      return found === undefined ? '' : `${found.counted} of ${found.tests}`;
    });
    const failures = [
      ...(grade.courseFailures ?? []),
      ...kinds.map(
        ({ test, smallest }) => `${test.name}, seed ${smallest.seed}: ${failureLine(smallest)}`,
      ),
    ].join('; ');
    const figures = error === undefined ? [score, counted, tests] : ['', '', ''];
    // Do not write 0, which would be mistaken for a real score.
    if (notJudged !== undefined) figures.splice(0, 3, 'not judged', '', '');
    else if (grade.isInterrupted) figures[0] = '';
    const why = notJudged ?? (grade.isInterrupted ? 'interrupted' : undefined);
    const warnings = [
      ...remarks,
      ...unearnedTexts(grade.unearned),
      ...capTexts(grade),
      ...(why === undefined ? [] : [why]),
    ].join('; ');
    const { about = '' } = grade;
    const authors = (grade.authorship ?? []).map((one) => `${one.component}: ${one.author}`);
    return [
      asName(file),
      code,
      ...figures,
      ...shares,
      failures,
      warnings,
      error ?? '',
      about,
      authors.join('; '),
      officialScore(grade) ?? '',
      seeds,
      VERSION,
    ];
  });
  return csvText([heading, ...rows]);
}
