import pc from 'picocolors';
import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { fieldsText } from '../../common/value-text.ts';
import { faultSpans } from '../../explain/trace/fault-spans.ts';
import { milliseconds } from './gutter.ts';
import { heldFieldText, type HeldGroup } from '../trace/held-state.ts';
import type { NodeState } from '../trace/state-at.ts';
import { clean, fold, padded, widthOf } from '../fold.ts';

const MAX_NAME = 16;
const VALUE_ROOM = 120;

/** Formats the state of the nodes at a time given in µs, with one paragraph per node. */
export function stateLines(
  trace: Trace,
  untilUs: number,
  width: number,
  groupsOf: (node: string) => readonly HeldGroup[],
  states: readonly NodeState[],
): string[] {
  const lasting = faultSpans(trace).filter(
    (span) => span.fromUs <= untilUs && span.untilUs > untilUs,
  );
  const nameWidth = Math.min(MAX_NAME, Math.max(0, ...states.map(({ node }) => widthOf(node))));
  const lines = [pc.bold(`Node state at ${milliseconds(untilUs)} ms`)];
  for (const { id, text } of lasting) {
    lines.push(...fold(`active fault: ${id}: ${text}`, width - 2).map((l) => pc.yellow(`  ${l}`)));
  }
  for (const state of states) {
    const indent = ' '.repeat(nameWidth + 4);
    const texts = detailsOf(state).flatMap((text) => fold(text, width - indent.length));
    texts.forEach((text, i) => {
      const [name = ''] = fold(state.node, nameWidth + 2, 1);
      lines.push(
        i === 0 ? `  ${padded(name, nameWidth + 2)}${statusPaint(state)(text)}` : indent + text,
      );
    });
    for (const { title, fields } of groupsOf(state.node)) {
      const rows = fields.flatMap((one) => fold(heldFieldText(one), width - indent.length - 2));
      lines.push(indent + pc.cyan(clean(title)), ...rows.map((row) => `${indent}  ${row}`));
    }
  }
  return lines;
}

function statusPaint({ status }: NodeState): (text: string) => string {
  if (status === 'down') return pc.red;
  return status === 'paused' ? pc.yellow : pc.green;
}

/** Returns the lines about one node, starting with its status. */
function detailsOf(state: NodeState): string[] {
  const { fields, log, operations, calls, files } = state;
  return [
    statusText(state),
    ...(Object.keys(fields).length === 0 ? [] : [`shows ${fieldsText(fields, VALUE_ROOM)}`]),
    ...(log === undefined ? [] : [`log ${log} (indexes:term)`]),
    ...operations.map((record) => operationText(record, VALUE_ROOM)),
    ...calls.map(callText),
    ...(files.length === 0 ? [] : [filesText(files)]),
  ];
}

/** Formats a node's status, such as `up, incarnation 2`. */
export function statusText({ status, incarnation }: NodeState): string {
  return incarnation === 0 ? status : `${status}, incarnation ${incarnation}`;
}

/** Describes a client operation that has not returned yet. */
export function operationText(record: TraceRecord, room: number): string {
  return `running ${fieldsText(record.payload, room)} ${since(record)}`;
}

/** Describes an RPC that has no reply yet. */
export function callText(call: TraceRecord): string {
  return `waiting for ${call.to}: ${call.label} #${call.n} ${since(call)}`;
}

function since({ timeUs, event }: TraceRecord): string {
  return `since ${milliseconds(timeUs)} ms (event ${event})`;
}

/** A journal can have hundreds of files, which would push a node's objects off the screen. */
const MAX_FILES = 12;

function filesText(files: readonly string[]): string {
  const more = files.length > MAX_FILES ? ` and ${files.length - MAX_FILES} more` : '';
  return `files ${files.slice(0, MAX_FILES).map(clean).join(', ')}${more}`;
}
