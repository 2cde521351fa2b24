/** The page's shortcuts, and the movement of the focus between its panes. */
import type { Ide } from './ide.ts';
import type { Pane } from './state.ts';

export const TEST_KEY = /Mac|iP/.test(navigator.userAgent) ? '⌘S' : 'Ctrl+S';

/** The element of each pane that takes the focus, in the order in which F6 visits them. */
const TARGETS: Readonly<Record<Pane, string>> = {
  handout: '.handout article',
  code: '.code .cm-content',
  result: '.result :is(.report, iframe)',
};

const PANES = Object.keys(TARGETS) as Pane[];

function paneOf(element: Element | null): Pane | undefined {
  return PANES.find((pane) => element?.closest(`.pane.${pane}`));
}

function isVisible(element: Element): boolean {
  return element.checkVisibility({ visibilityProperty: true });
}

/** Shows a pane, and gives it the focus. */
export function focusPane({ store }: Ide, pane: Pane): void {
  store.set({ pane });
  const target = (): HTMLElement | null => document.querySelector(TARGETS[pane]);
  target()?.focus({ preventScroll: true });
  // A narrow screen shows the pane only after the next render.
  if (document.activeElement !== target()) requestAnimationFrame(() => target()?.focus());
}

/** Handles Ctrl+S and F6 in the page's window, or in that of a frame. */
export function listenForShortcuts(shown: () => Ide, window: Window): void {
  const onKey = (event: KeyboardEvent): void => {
    const { key, ctrlKey, metaKey, altKey, shiftKey } = event;
    if (key === 'F6' && document.querySelector('dialog') === null) {
      const at = PANES.indexOf(paneOf(document.activeElement)!);
      focusPane(shown(), PANES.at((shiftKey ? Math.max(at, 0) - 1 : at + 1) % PANES.length)!);
    } else if (key.toLowerCase() === 's' && (ctrlKey || metaKey) && !altKey)
      void shown().runs.test();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  window.addEventListener('keydown', onKey, { capture: true });
}

/** If the focused element disappears, moves the focus to its pane instead of losing it. */
export function keepFocus(shown: () => Ide): void {
  let last: Element | null = null;
  let pane: Pane = 'code';
  const remember = (): void => {
    last = document.activeElement;
    pane = paneOf(last) ?? pane;
  };
  addEventListener('focusin', remember);
  // This is the only event when a frame gets the focus.
  addEventListener('blur', () => setTimeout(remember));
  new MutationObserver(() => {
    const { activeElement, body } = document;
    if (last === null || ![body, last].includes(activeElement!) || isVisible(last)) return;
    const isShown = isVisible(document.querySelector(`.pane.${pane}`)!);
    focusPane(shown(), isShown ? pane : shown().state.pane);
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ['data-pane'] });
}

/** Moves the focus with the arrow keys among the items of a group that is one stop for Tab. */
export function moveInGroup(event: KeyboardEvent, selector: string): void {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (step === undefined || event.altKey || event.metaKey) return;
  event.preventDefault();
  const items = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>(selector)];
  items.at((items.indexOf(event.target as HTMLElement) + step) % items.length)!.focus();
}
