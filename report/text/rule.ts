import pc from 'picocolors';
import { fold, padded } from './fold.ts';

/** Formats a captioned horizontal rule, for events that belong to no node. */
export function rule(text: string, width: number): string[] {
  const lines = fold(text, width - 4, 3);
  return lines.map((line, i) => {
    const isLast = i === lines.length - 1;
    return pc.yellow(`-- ${isLast ? padded(`${line} `, width - 3, '-') : line}`);
  });
}
