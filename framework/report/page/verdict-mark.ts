import type { Verdict } from '../../definitions/define/verdict.ts';
import { spelled } from '../text/run.ts';
import { html, type Markup } from './document.ts';

/** Renders a verdict in its colour, with a sign for readers who cannot see the colour. */
export function verdictMark(verdict: Verdict): Markup {
  const kind = verdict === 'pass' ? 'good' : spelled(verdict) === verdict ? 'odd' : 'bad';
  const mark = verdict === 'pass' ? '✓' : kind === 'odd' ? '?' : '✗';
  return html`<span class="${kind}">${mark} ${spelled(verdict)}</span>`;
}
