import { fieldsText } from '../../../framework/common/value-text.ts';
import { fates, type Fate } from '../model/flights.ts';
import { statusText } from '../model/operations.ts';
import type { Fact } from '../model/over-time.ts';
import type { RunModel } from '../model/run-model.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText } from '../time/ticks.ts';
import type { Hit } from './hit.ts';
import { recordText } from '../model/fault-text.ts';

/** The text that describes each possible outcome of a message, such as being lost. */
export const FATE_WORDS: Readonly<Record<Fate, string>> = {
  delivered: 'delivered',
  lost: 'lost',
  duplicated: 'a second copy',
  delayed: 'delayed',
  held: 'held by a clog',
  damaged: 'damaged',
  'in flight': 'still in flight at the end',
};

const PAYLOAD_ROOM = 120;
/** The maximum number of entry ranges, such as one per term, that a log's tooltip lists. */
const MAX_RUNS = 4;

/** Returns the lines of the tooltip for an item. The first line is its heading. */
export function tooltipOf(model: RunModel, hit: Hit): string[] {
  switch (hit.kind) {
    case 'record':
      return recordLines(model, hit.record);
    case 'flight':
      return flightLines(model, hit.flight);
    case 'operation': {
      const { client, text, result, status, fromUs, untilUs, checked } = hit.operation;
      const took =
        status === 'pending' ? 'still open at the end' : `took ${lengthText(untilUs - fromUs)}`;
      const place =
        checked?.place === undefined ? [] : [`position ${checked.place} in the linearization`];
      const blame = checked?.blame === undefined ? [] : ['takes part in the violation'];
      return [
        `${client}: ${text}`,
        result === '' ? statusText(status) : `returns ${result}`,
        took,
        ...place,
        ...blame,
      ];
    }
    case 'fault': {
      const { fromUs, untilUs } = hit.fault;
      const until = Number.isFinite(untilUs) ? clockText(untilUs) : 'the end';
      return [hit.fault.text, `from ${clockText(fromUs)} to ${until}`];
    }
    case 'fact':
      return factLines(hit.fact, hit.at);
    case 'span': {
      const { span, fromUs, untilUs } = hit.timed;
      const label = span.label === undefined ? '' : ` ${span.label}`;
      return [`${span.row}: ${span.what}${label}`, `for ${lengthText(untilUs - fromUs)}`];
    }
  }
}

function factLines({ title, drawn }: Fact, at: number): string[] {
  const [from, until] = [drawn.fromUs[at] as number, drawn.untilUs[at] as number];
  const when = `from ${clockText(from, 1)}, for ${lengthText(until - from)}`;
  switch (drawn.kind) {
    case 'words':
      return [`${title}: ${drawn.texts[at]?.[0]}`, when];
    case 'number':
      return [`${title}: ${drawn.values[at]}`, when];
    case 'members': {
      const had = drawn.members.filter((member) => drawn.sets[at]?.has(member));
      return [`${title}: ${had.length} of ${drawn.members.length}`, had.join(', '), when];
    }
    case 'log': {
      const { base, last, runs } = drawn.moments[at]!;
      const { group, marks } = drawn.view;
      const indexes = last > base ? `${base + 1} to ${last}` : 'no entries';
      const before = base > 0 ? [`a snapshot covers entries up to ${base}`] : [];
      const marked = marks.map(({ title: name }, i) => `${name} ${drawn.marks[i]?.[at]}`);
      const groups = runs
        .slice(-MAX_RUNS)
        .map((run) => `${group} ${run.group} from ${Math.max(base + 1, run.first)}`);
      const known = marked.filter((text) => !text.endsWith('NaN'));
      return [`${title}: ${indexes}`, ...before, known.join(', '), groups.join(', '), when];
    }
  }
}

function recordLines(model: RunModel, i: number): string[] {
  const { data, flights } = model;
  const record = data.record(i);
  const flight = flights.endedBy(i);
  const tookUs =
    flight === undefined
      ? undefined
      : (flights.untilUs[flight] as number) - (flights.fromUs[flight] as number);
  const took = tookUs === undefined ? [] : [`took ${lengthText(tookUs)}`];
  const words = recordText(model.faults, { ...record, payload: undefined });
  const head = `${record.node ?? 'world'}  ${words}`;
  const content = record.payload === undefined ? [] : [fieldsText(record.payload, PAYLOAD_ROOM)];
  return [head, ...content, ...took, `event ${record.event}, ${clockText(record.timeUs, 1)}`];
}

function flightLines(model: RunModel, i: number): string[] {
  const { data, flights } = model;
  const sent = data.record(flights.sent[i] as number);
  const ended = flights.ended[i] as number;
  const fate = flights.fateOf(i);
  const took = (flights.untilUs[i] as number) - (flights.fromUs[i] as number);
  const payload = ended < 0 ? undefined : data.payloadAt(ended);
  const arrived = fate === 'lost' || fate === 'in flight' ? '' : ` after ${lengthText(took)}`;
  return [
    `${sent.from} → ${sent.to}  ${sent.label} #${sent.n}`,
    ...(payload === undefined ? [] : [fieldsText(payload, PAYLOAD_ROOM)]),
    `${FATE_WORDS[fate]}${arrived}`,
    `sent at ${clockText(sent.timeUs, 1)}`,
  ];
}

/**
 * Returns the message outcomes, such as lost, that occur in a run, in the order of {@link fates}.
 */
export function fatesOf({ flights }: RunModel): Fate[] {
  const seen = new Set(flights.fate);
  return fates.filter((_fate, i) => seen.has(i));
}
