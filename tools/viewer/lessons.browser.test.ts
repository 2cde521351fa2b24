/** Checks how the lessons look and respond in a browser. */
/* oxlint-disable no-await-in-loop -- a reader takes one step after the other */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import type { Lesson, LessonStep } from '../../framework/pack/lesson.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { legibilityProblems } from './testing/legibility.ts';
import { problemsIn, RULES } from './testing/node-axe.ts';
import { describePages } from './testing/node-pages.ts';
import {
  clickButton,
  sharedFragment,
  usePlayground,
  waitForText,
} from './testing/node-playground.ts';
import { isPlayedInFull } from './testing/sampled-packs.ts';

const lessons = packs.flatMap((pack) => pack.lessons ?? []);
const lessonOf = (name: string): Lesson => lessons.find((lesson) => lesson.name === name)!;
const figure8 = lessonOf('figure-8');
/** The steps (a) to (e) of the paper's figure. */
const figureSteps = figure8.steps.filter(({ formerNumber }) => formerNumber !== undefined);

const PROJECTOR = { width: 1920, height: 1080 } as const;
const MIN_TEXT_PX = 16;

const wrongOptionOf = ({ ask }: LessonStep): string =>
  ask!.options.find((one) => one !== ask!.answer)!;

const headOf = ({ steps }: Lesson, step: LessonStep): string =>
  `Step ${steps.indexOf(step) + 1} of ${steps.length}`;

function waitForStep(page: Page, lesson: Lesson, step: LessonStep): Promise<void> {
  return waitForText(page, '.guide-head', headOf(lesson, step));
}

interface StepToPlay {
  readonly place: string;
  readonly title: string;
  readonly head: string;
  /** The index of the option to choose, if the step has a question. */
  readonly answer: number | undefined;
}

/** Plays a step to its end. It runs in the browser, which is much cheaper than using locators. */
async function playStep({ place, title, head, answer }: StepToPlay): Promise<void> {
  const deadlineMs = performance.now() + 120_000;
  const waitFor = async (selector: string, text: string): Promise<void> => {
    do {
      if (performance.now() > deadlineMs) throw new Error(`${place} does not show "${text}"`);
      await new Promise(requestAnimationFrame);
    } while (document.querySelector(selector)?.textContent.includes(text) !== true);
  };
  location.hash = place;
  await waitFor('.place', title);
  await waitFor('.guide-head', head);
  if (answer !== undefined)
    document.querySelectorAll<HTMLElement>('.options button')[answer]!.click();
  await waitFor('.step-buttons', 'Watch again');
}

describePages('a lesson', (pages) => {
  const open = usePlayground(pages);

  test('is legible on a projector at the end of a step', async () => {
    const page = await open('', PROJECTOR);
    const inFull = new Set(packs.filter(isPlayedInFull).flatMap((pack) => pack.lessons ?? []));
    const problems: string[] = [];
    for (const lesson of lessons) {
      for (const step of inFull.has(lesson) ? lesson.steps : lesson.steps.slice(-1)) {
        const place = `lesson=${lesson.name}&step=${step.name}`;
        const answer = step.ask?.options.indexOf(step.ask.answer);
        await page.evaluate(playStep, {
          place,
          title: lesson.title,
          head: headOf(lesson, step),
          answer,
        });
        const found = await page.evaluate(legibilityProblems, MIN_TEXT_PX);
        problems.push(...found.map((problem) => `${place}: ${problem}`));
      }
    }
    expect(problems).toEqual([]);
  }, 900_000);

  test('shows all answers to its question on a phone', async () => {
    const step = figure8.steps.find(({ ask }) => ask !== undefined)!;
    const page = await open(`lesson=figure-8&step=${step.name}`, { width: 390, height: 700 });
    await page.locator('.options').waitFor();
    const hiddenPx = await page
      .locator('.guide-text')
      .evaluate(({ scrollHeight, clientHeight }) => scrollHeight - clientHeight);
    expect(hiddenPx).toBe(0);
  });

  test('on Figure 8 shows the five panels of the paper, by keyboard alone', async () => {
    const page = await open('lesson=figure-8');
    const seen: (string | null)[] = [];
    for (const step of figure8.steps) {
      await waitForStep(page, figure8, step);
      expect(await page.locator('.answer').count()).toBe(0);
      if (step.ask) await page.locator('.options button').first().press('Enter');
      await page.getByRole('button', { name: 'Watch again' }).waitFor();
      if (figureSteps.includes(step))
        seen.push(await page.locator('.kind-log svg').getAttribute('aria-label'));
      await page.locator('.step-buttons .primary').press('Enter');
    }
    // The paper's figure shows only the terms, so drop the amounts.
    expect(seen.map((logs) => logs?.replaceAll(/T(\d) \+\d+/g, '$1'))).toEqual([
      'S1: 1 2; S2: 1 2; S3: 1; S4: 1; S5: 1',
      'S1: 1 2; S2: 1 2; S3: 1; S4: 1; S5: 1 3',
      'S1: 1 2 4; S2: 1 2; S3: 1 2; S4: 1; S5: 1 3',
      'S1: 1 3; S2: 1 3; S3: 1 3; S4: 1 3; S5: 1 3',
      'S1: 1 2 4; S2: 1 2 4; S3: 1 2 4; S4: 1; S5: 1 3',
    ]);
    await waitForText(page, '.guide', figure8.challenge!.title);
    await open('system=raft');
    await waitForText(page, '.guide button', /Figure 8.*Completed/);
  });

  test('hides an outcome until it has played, and then explains a wrong choice', async () => {
    const step = figureSteps[3]!;
    const wrong = wrongOptionOf(step);
    const page = await open('lesson=figure-8&step=4', { isAnimated: true });
    await clickButton(page, wrong);
    await waitForText(page, '.guide', `You predicted: ${wrong}`);
    expect(await page.locator('.guide').innerText()).not.toContain(step.say);
    await clickButton(page, 'Skip to the outcome');
    await waitForText(page, '.guide', step.say);
    expect(await page.locator('.answer').allInnerTexts()).toEqual([
      `✗ You chose: ${wrong} ${step.ask!.whyNot![wrong]}`,
      `✓ The answer: ${step.ask!.answer}`,
    ]);
  });

  test('opens a numbered link of 0.3.0, and both views share the step and the cursor', async () => {
    const place = `lesson=figure-8&step=${figureSteps[2]!.name}&t=2180`;
    const page = await open('lesson=figure-8&step=3&t=2180', { width: 1600, height: 900 });
    await waitForText(page, '.panel-note', '3 of 5');
    expect(await sharedFragment(page)).toBe(place);
    const clock = await page.locator('.clock').innerText();
    await clickButton(page, 'Timeline');
    expect(await page.locator('.clock').innerText()).toBe(clock);
    expect(await sharedFragment(page)).toBe(`${place}&view=timeline`);
  });

  test('can be presented with the arrow keys, in larger type', async () => {
    const [step, next] = figure8.steps.slice(figure8.steps.indexOf(figureSteps[2]!));
    const page = await open('lesson=figure-8&step=3', PROJECTOR);
    const textPx = (): Promise<number> =>
      page
        .locator('.question')
        .evaluate((one) => Number.parseFloat(getComputedStyle(one).fontSize));
    const usualPx = await textPx();
    await clickButton(page, 'Present');
    expect(await textPx()).toBeGreaterThan(1.25 * usualPx);
    await page.keyboard.press('ArrowRight');
    await waitForText(page, '.guide', step!.say);
    await page.keyboard.press('ArrowRight');
    await waitForStep(page, figure8, next!);
    await page.keyboard.press('ArrowLeft');
    await waitForStep(page, figure8, step!);
    await page.keyboard.press('Escape');
    await page.locator('.play-bar').waitFor();
  });

  test('runs the system again when its slider moves', async () => {
    const step = lessonOf('cut-off-tail').steps.find(({ slider }) => slider !== undefined)!;
    const { label, stops } = step.slider!;
    const page = await open(`lesson=cut-off-tail&step=${step.name}`);
    await page.locator('.slider-chart[aria-busy=false]').waitFor();
    const waits = (await page.locator('.slider-column').allInnerTexts()).map((text) =>
      Number(text.replace(',', '')),
    );
    expect(waits).toHaveLength(stops.length);
    expect(waits[0]).toBeLessThan(waits.at(-1)!);
    await page.getByRole('slider', { name: label }).press('End');
    await waitForText(page, '.slider-chart [aria-current]', stops.at(-1)!.label);
    await expect
      .poll(() => sharedFragment(page))
      .toMatch(new RegExp(`&stop=${stops.length}&t=[\\d.]+$`));
    await open(await sharedFragment(page));
    await waitForText(page, '.slider-chart [aria-current]', stops.at(-1)!.label);
    expect(await problemsIn(page)).toEqual([]);
  });

  test('has a challenge that plays out, explains a failure, and plays its solution', async () => {
    const { hints, debrief } = figure8.challenge!;
    const page = await open('challenge=figure-8');
    await page.locator('[data-node=S4]').press('Enter');
    await clickButton(page, 'Crash');
    await page.locator('.moves li').waitFor();
    expect(await page.locator('.outcome').count()).toBe(0);
    await clickButton(page, 'Skip to the result');
    await waitForText(page, '.outcome', /Not yet.*Did not happen/s);
    for (const _ of hints) await clickButton(page, 'Hint');
    await clickButton(page, 'Play the solution');
    await waitForText(page, '.guide', debrief);
    await clickButton(page, 'Next lesson');
    await waitForText(page, '.guide-head', 'Step 1 of');
    await open('system=raft');
    expect(await page.locator('.guide').innerText()).not.toContain('Solved');
  });

  test.each(['light', 'dark'] as const)('is accessible in the %s theme', async (scheme) => {
    for (const name of ['figure-8', 'moving-shard', 'last-task', 'commit-wait']) {
      const step = lessonOf(name).steps.findLast(({ ask }) => ask !== undefined)!;
      const page = await open(`lesson=${name}&step=${step.name}`, { scheme });
      await clickButton(page, wrongOptionOf(step));
      expect(await problemsIn(page, { rules: RULES[scheme] })).toEqual([]);
    }
  });

  test('fits a phone, with the servers and their logs in view at the outcome', async () => {
    const look = { width: 390, height: 844 };
    const page = await open('lesson=figure-8&step=3&t=2180', look);
    const boxes = await page
      .locator('[data-node], .kind-log .outline, .top-bar > *, .play-bar > *, .step-buttons')
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as DOMRect));
    expect(boxes.filter(({ right, bottom }) => right > look.width || bottom > look.height)).toEqual(
      [],
    );
    expect(await page.locator('.kind-log .outline').count()).toBeGreaterThan(0);
    await clickButton(page, 'Timeline');
    expect((await page.locator('header .verdict').boundingBox())!.width).toBeGreaterThan(30);
    expect(await page.locator('header').evaluate(({ scrollWidth }) => scrollWidth)).toBe(390);
  });
});
