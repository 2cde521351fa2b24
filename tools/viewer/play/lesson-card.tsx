import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { CastEntry, Prediction } from '../../../framework/pack/lesson.ts';
import { isSameSpec, specOf, type LessonActivity } from './activity.ts';
import { followingOf, finishStep, openStep, playStep } from './lessons.ts';
import { MoveList } from './move-list.tsx';
import { rewindNotice } from './rewind.ts';
import type { Session } from './session.ts';
import { SliderChart } from './slider-chart.tsx';
import { button } from './card-button.tsx';

interface CardProps {
  readonly session: Session;
  readonly activity: LessonActivity;
}

/** One step of a lesson: its situation and question, and then its outcome. */
export function LessonCard({ session, activity }: CardProps): VNode {
  const { lesson, step, phase } = activity;
  const { act, cast, setup, say, ask, slider } = lesson.steps[step]!;
  const heading = useRef<HTMLHeadingElement>(null);
  const text = useRef<HTMLDivElement>(null);
  const isFirst = useRef(true);
  const isAnswered = ask !== undefined && phase === 'done';
  useEffect(() => {
    // If the button that the user pressed has been removed, give the keyboard focus a new target.
    if (!isFirst.current && document.activeElement === document.body)
      heading.current?.focus({ preventScroll: true });
    isFirst.current = false;
  }, [step, phase]);
  useEffect(() => {
    text.current!.scrollTop = isAnswered ? text.current!.scrollHeight : 0;
  }, [step, isAnswered]);
  return (
    <>
      <StepBar session={session} activity={activity} />
      <div class="guide-text" ref={text} tabIndex={0} role="group" aria-label="Text of the step">
        <div class="guide-situation">
          <h2 ref={heading} tabIndex={-1}>
            {act}
          </h2>
          {step === 0 && <p>{lesson.text}</p>}
          {setup !== undefined && <p class={isAnswered ? 'is-read' : ''}>{setup}</p>}
        </div>
        {cast !== undefined && <Cast session={session} cast={cast} />}
        {ask !== undefined && <Question session={session} activity={activity} ask={ask} />}
        {slider !== undefined && (
          <SliderChart key={`${lesson.name} ${step}`} {...{ session, activity }} />
        )}
        <div class="guide-outcome" aria-live="polite">
          {(isAnswered || ask === undefined) && <p>{say}</p>}
          <MoveList session={session} />
        </div>
      </div>
      <Navigation session={session} activity={activity} />
    </>
  );
}

function StepBar({ session, activity: { lesson, step } }: CardProps): VNode {
  const rewind = rewindNotice(lesson, step);
  return (
    <div class="guide-head">
      <p class="fine-print">
        <b>
          Step {step + 1} of {lesson.steps.length}
        </b>
        <span>{lesson.source}</span>
      </p>
      <div class="step-bar" role="group" aria-label="Steps">
        {lesson.steps.map(({ act }, i) => (
          <button
            key={i}
            type="button"
            class={i <= step ? 'reached' : ''}
            title={act}
            aria-label={`${i + 1}: ${act}`}
            aria-current={i === step ? 'step' : undefined}
            onClick={() => void openStep(session, lesson, i)}
          />
        ))}
      </div>
      {rewind !== undefined && <p class="rewind">↺ {rewind}</p>}
    </div>
  );
}

/** A longer list of node names is shown as its first and last name. */
const MAX_CAST_NAMES = 3;

function Cast({
  session,
  cast,
}: {
  readonly session: Session;
  readonly cast: readonly CastEntry[];
}): VNode {
  const namesOf = (ids: readonly string[]): string =>
    session.player.named(
      ids.length > MAX_CAST_NAMES ? `${ids[0]} … ${ids.at(-1)}` : ids.join(', '),
    );
  return (
    <ul class="cast">
      {cast.map(({ nodes, text }) => (
        <li key={text}>
          <b>{namesOf(nodes)}</b> {text}
        </li>
      ))}
    </ul>
  );
}

function Question({ session, activity, ask }: CardProps & { readonly ask: Prediction }): VNode {
  const { phase, prediction } = activity;
  const { question, options, answer, whyNot = {} } = ask;
  const isWrong = prediction !== undefined && prediction !== answer;
  return (
    <div class="question">
      <p>{question}</p>
      {phase === 'asking' && (
        <div class="options" role="group" aria-label="Your prediction">
          {options.map((option) => (
            <button key={option} type="button" onClick={() => playStep(session, option)}>
              {option}
            </button>
          ))}
        </div>
      )}
      {phase === 'playing' && prediction !== undefined && (
        <p class="dim">You predicted: {prediction}</p>
      )}
      {phase === 'done' && isWrong && (
        <p class="answer is-wrong">
          <b class="bad">✗ You chose: {prediction}</b> {whyNot[prediction]}
        </p>
      )}
      {phase === 'done' && (
        <p class="answer">
          <b class="good">
            ✓ {prediction === answer ? 'Correct' : 'The answer'}: {answer}
          </b>
        </p>
      )}
    </div>
  );
}

function Navigation({ session, activity }: CardProps): VNode {
  const { lesson, step, phase, prediction } = activity;
  const isChanged = !isSameSpec(session.state.spec, specOf(activity));
  const hasQuestion = lesson.steps[step]!.ask !== undefined;
  const { label, open } = followingOf(session, activity);
  return (
    <p class="actions step-buttons">
      {(phase === 'done' || !hasQuestion) && button(label, open, true)}
      {phase === 'playing' && button('Skip to the outcome', () => finishStep(session))}
      {phase === 'done' && !isChanged && button('Watch again', () => playStep(session, prediction))}
      {isChanged && button('Reset this step', () => openStep(session, lesson, step))}
      {step > 0 && button('Back', () => openStep(session, lesson, step - 1))}
    </p>
  );
}
