import type { VNode } from 'preact';
import type { LabScore } from '../reports.ts';

/** Shows a lab's score, and how it relates to that of the command. */
export function ScoreCard({ lab, score }: { lab: number; score: LabScore }): VNode {
  const { parts, caps, notRun, bestScore } = score;
  const command = <code style={{ whiteSpace: 'nowrap' }}>grade --lab {lab}</code>;
  const shares = parts.map((one) => `${one.part}: ${one.counted} of ${one.tests}`).join(', ');
  return (
    <div class="card score">
      <h2>
        Score in this page: {score.score} <span class="dim">of 100</span>
      </h2>
      <p>
        {score.counted} of {score.tests} tests earn a point{parts.length > 1 && ` (${shares})`}.
      </p>
      {caps.map(({ unit, score: max, reason }) => (
        <p key={unit + reason}>
          At most {max}% of the points of {unit} count, because {reason}.
        </p>
      ))}
      <p class="dim">
        {notRun > 0 ? (
          <>
            The checks of memory did not run. If your export passes them, {command} gives it{' '}
            {bestScore}.
          </>
        ) : (
          <>{command} runs the same tests on your export.</>
        )}{' '}
        This score is not a grade.
      </p>
    </div>
  );
}
