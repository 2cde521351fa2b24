/** Describes the lines that the nodes have printed or logged. */
import type { Fact, Past } from './fact.ts';
import { isFaultedCall } from './faults.ts';

/** Matches the indented details of an error, and lines without words. */
const NOISE = /^stderr: (\s|\W*$)|^\W*$/;

export function outputFacts({ records, mentions }: Past): Fact[] {
  return records.flatMap((record): Fact[] => {
    const { kind, label, event, timeUs, node = '', text = '' } = record;
    if (kind !== 'log' || isFaultedCall(record) || NOISE.test(text)) return [];
    const shortened = (room: number): string => {
      const part = text.length + 9 > room ? `${text.slice(0, room - 10)}…` : text;
      // The simulator and the scenario may write to a node's log too.
      return label === 'output' ? `prints "${part}"` : `log: ${part}`;
    };
    return [
      {
        ...{ type: 'output', record, event, timeUs, nodes: [node], text: shortened },
        isAboutSubject: mentions(text, [node]),
        repeats: { series: `output ${node}`, isRepeatedBy: (next) => next.record!.text === text },
      },
    ];
  });
}
