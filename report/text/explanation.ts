/** Formats the explanation of a failure, and the recorded code of an event. */
import pc from 'picocolors';
import { compact } from '../../harness/define/compact.ts';
import type { CodeLine, Explanation, Moment, Story } from '../../harness/explain/explanation.ts';
import { valuesText } from '../trace/code-words.ts';
import { momentWords } from '../trace/moment-words.ts';
import { clean } from './fold.ts';
import { seconds, wrap } from './run.ts';

/** Code and its values need more room than prose, so a line may be this long on any terminal. */
const CODE_WIDTH = 160;

const LEGEND = '   "true (3, 2)" is a condition with its operands, and "3 -> 4" a changed field.';

/** Returns the explanation as indented lines, or no lines if it has nothing to say. */
export function explanationLines(explanation: Explanation, width: number): string[] {
  const { findings, stories, limits } = explanation;
  const room = Math.max(width, CODE_WIDTH);
  return [
    ...findings.flatMap((finding) => wrap(finding, '   ', width)).map(pc.bold),
    ...stories.flatMap((story) => storyLines(story, room)),
    ...(stories.some(hasCode) ? [pc.dim(LEGEND)] : []),
    ...limits.flatMap((limit) => wrap(`Note: ${limit}.`, '   ', width)).map(pc.yellow),
  ];
}

function hasCode({ moments }: Story): boolean {
  return moments.some(({ code }) => code.length > 0);
}

function storyLines({ title, moments }: Story, width: number): string[] {
  return [
    pc.bold(`   ${clean(title)}:`),
    ...moments.flatMap((moment) => [
      momentLine(moment, width),
      ...(moment.state
        ? [pc.dim(`       state before: ${clean(compact(moment.state, 120))}`)]
        : []),
      ...codeText(moment.code, '       ', width),
    ]),
  ];
}

function momentLine(moment: Moment, width: number): string {
  const { event, times, others = [] } = moment;
  const when = `event ${event.event} at ${seconds(event.timeUs / 1000)}`;
  const count = times === undefined ? when : `${times} times, last in event ${event.event}`;
  const also = others.length === 0 ? '' : ` (also ${compact(others, 30).replace(/["[\]]/g, '')})`;
  const line = `${count}  ${event.node ?? ''}${also}  ${momentWords(moment)}`;
  return `     ${pc.cyan(cut(clean(line), width - 5))}`;
}

/** Formats code in columns: the place, the function, and the line with its values. */
export function codeText(code: readonly CodeLine[], indent: string, width: number): string[] {
  const places = code.map(({ path, line }) => clean(`${path}:${line}`));
  const placeWidth = Math.max(0, ...places.map(({ length }) => length));
  const nameWidth = Math.max(0, ...code.map(({ within }) => within.length));
  // A long path must not take the room of the values.
  const room = Math.max(width - indent.length - placeWidth - nameWidth - 6, 130);
  return code.map((line, i) => {
    const values = clean(valuesText(line, 45));
    const text = cut(clean(line.text), Math.max(100, room - values.length));
    const columns = [
      pc.dim(places[i]!.padEnd(placeWidth)),
      clean(line.within).padEnd(nameWidth),
      text,
      values === '' ? '' : pc.green(`// ${cut(values, Math.max(60, room - text.length))}`),
    ];
    return indent + columns.join('  ').trimEnd();
  });
}

function cut(text: string, room: number): string {
  return text.length <= room ? text : `${text.slice(0, Math.floor(room) - 1)}…`;
}
