/**
 * Returns one line for each text of the cluster view that is too small, overlaps another text, is
 * shortened with an ellipsis, or is outside the window. Pass the function to `page.evaluate`. It
 * runs in the browser, so it must not refer to anything outside itself.
 */
export function legibilityProblems(minPx: number): string[] {
  const problems: string[] = [];
  const placed: { text: string; box: DOMRect; parent: Element }[] = [];
  const scaleOf = (element: Element): number => {
    const svg = element.closest('svg');
    if (svg === null || svg.viewBox.baseVal.width === 0) return element.currentCSSZoom;
    return svg.getBoundingClientRect().width / svg.viewBox.baseVal.width;
  };
  const overlaps = (a: DOMRect, b: DOMRect): boolean =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2 &&
    // The boxes of two lines of text may touch, because they include the line spacing.
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 0.3 * Math.min(a.height, b.height);
  const walker = document.createTreeWalker(document.querySelector('.shell')!, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement!;
    const text = walker.currentNode.textContent!.trim();
    if (text === '' || parent.closest('title, .visually-hidden') || !parent.checkVisibility())
      continue;
    const px = Number.parseFloat(getComputedStyle(parent).fontSize) * scaleOf(parent);
    if (px < minPx - 0.05) problems.push(`"${text}" has ${px.toFixed(1)} px`);
    if (!(parent instanceof SVGElement)) continue;
    const box = parent.getBoundingClientRect();
    if (text.endsWith('…')) problems.push(`"${text}" is shortened`);
    if (box.left < 0 || box.right > innerWidth) problems.push(`"${text}" is outside the window`);
    const other = placed.find((one) => one.parent !== parent && overlaps(one.box, box));
    if (other !== undefined) problems.push(`"${text}" overlaps "${other.text}"`);
    placed.push({ text, box, parent });
  }
  for (const frame of document.querySelectorAll('.panels, .guide-text')) {
    const hidden = Math.max(
      frame.scrollHeight - frame.clientHeight,
      frame.scrollWidth - frame.clientWidth,
    );
    if (hidden > 4) problems.push(`${frame.className} must be scrolled by ${hidden} px`);
  }
  return problems;
}

/** A text that the timeline has drawn on its canvas. The coordinates are in unscaled px. */
export interface DrawnText {
  readonly text: string;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/**
 * Redraws the timeline, and returns the texts that are on the screen. Like
 * {@link legibilityProblems}, it runs in the browser.
 */
export async function timelineTexts(): Promise<DrawnText[]> {
  const canvas = document.querySelector<HTMLCanvasElement>('canvas.diagram')!;
  const context = canvas.getContext('2d')!;
  const fillText = context.fillText.bind(context);
  const clearRect = context.clearRect.bind(context);
  const arc = context.arc.bind(context);
  let circle: readonly number[] = [];
  let texts: DrawnText[] = [];
  let height = 0;
  context.clearRect = (...box) => {
    [texts, height] = [[], box[3]];
    clearRect(...box);
  };
  context.arc = (x, y, radius, from, to) => {
    circle = [x, y, radius];
    arc(x, y, radius, from, to);
  };
  context.fillText = (text, x, y) => {
    const ink = context.measureText(text);
    const [left, right] = [x - ink.actualBoundingBoxLeft, x + ink.actualBoundingBoxRight];
    const [top, bottom] = [y - ink.actualBoundingBoxAscent, y + ink.actualBoundingBoxDescent];
    // A number covers as much as the circle around it.
    const [centreX, centreY = 0, r = 0] = circle;
    const around = x === centreX && {
      left: x - r,
      right: x + r,
      top: centreY - r,
      bottom: centreY + r,
    };
    if (y < height) texts.push({ text, left, right, top, bottom, ...around });
    fillText(text, x, y);
  };
  // A canvas is redrawn when its size changes.
  for (const width of ['99%', '']) {
    canvas.style.width = width;
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
  }
  Object.assign(context, { fillText, clearRect, arc });
  return texts;
}

/** Returns one line for each pair of texts of which one covers the other. */
export function overlapsAmong(texts: readonly DrawnText[]): string[] {
  return texts.flatMap((a, i) =>
    texts
      .slice(0, i)
      .filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
      .map((b) => `"${a.text}" overlaps "${b.text}"`),
  );
}
