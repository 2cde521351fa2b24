/** Describes the lines that the nodes have printed or logged. */
import type { Fact, Past } from './fact.ts';

/** Matches the indented details of an error, and lines without words. */
const NOISE = /^stderr: (\s|\W*$)|^\W*$/;

export function outputFacts({ records, mentions }: Past): Fact[] {
  return records.flatMap((record): Fact[] => {
    const { kind, event, timeUs, node = '', text = '' } = record;
    if (kind !== 'log' || NOISE.test(text)) return [];
    const shortened = (room: number): string =>
      `prints "${text.length + 9 > room ? `${text.slice(0, room - 10)}…` : text}"`;
    return [
      {
        ...{ type: 'output', record, event, timeUs, nodes: [node], text: shortened },
        isAboutSubject: mentions(text, [node]),
        repeats: { series: `output ${node}`, isRepeatedBy: (next) => next.record!.text === text },
      },
    ];
  });
}
