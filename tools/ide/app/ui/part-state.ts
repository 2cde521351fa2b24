import type { PartProgress } from '../../../grade/course-progress.ts';
import type { Part } from '../../page-data.ts';

/** The look of a part in the page. Its mark makes the state visible without colour. */
export interface PartLook {
  readonly tone: 'none' | 'good' | 'bad' | 'odd';
  readonly mark: string;
  readonly text: string;
}

export function lookOf(part: Part, report: PartProgress | undefined): PartLook {
  if (report === undefined) return { tone: 'none', mark: '', text: 'not tested' };
  const { state, passed, tests, isSampled, needs } = report;
  const share = `${passed} of ${tests} pass`;
  switch (state) {
    case 'done':
      return {
        tone: 'good',
        mark: '✓',
        text: tests < part.tests.length ? `${share} here` : 'done',
      };
    case 'borrowed':
      return { tone: 'odd', mark: '', text: 'not all yours' };
    case 'failing':
      return { tone: 'bad', mark: '!', text: passed === 0 ? 'fails' : `fails; ${share}` };
    case 'undecided':
      return { tone: 'odd', mark: '', text: `no verdict; ${share}` };
    case 'passing':
      return { tone: 'odd', mark: '', text: isSampled ? `${share} a first seed` : share };
    case 'unwritten':
      return { tone: 'none', mark: '', text: 'to do' };
    case 'blocked':
      return { tone: 'none', mark: '', text: `needs lab ${needs}` };
    case 'untested':
      return { tone: 'none', mark: '', text: 'not tested' };
  }
}
