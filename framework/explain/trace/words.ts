import type { TraceRecord } from '../../../sim/index.ts';
import { fieldsText } from '../../common/value-text.ts';
import type { Messages } from './messages.ts';

/** Maximum length of a payload on a trace line, in characters. */
const PAYLOAD_ROOM = 60;

/**
 * Describes a trace record without its time and node. `messages` adds notes on delays and faults.
 */
export function wordsOf(record: TraceRecord, messages?: Messages): string {
  const { kind, label, from, to, n, payload, text = '' } = record;
  const content = payload === undefined ? '' : ` ${fieldsText(payload, PAYLOAD_ROOM)}`;
  const what = `${label} #${n}`;
  switch (kind) {
    case 'send':
      return `-> ${to} ${what}`;
    case 'message':
    case 'answer':
      if (from === undefined) return `${label} RPC failed`;
      return `<- ${from} ${what}${remark(record, messages)}${content}`;
    case 'lost':
      return `-x ${to} ${what} LOST`;
    case 'held':
      return `-| ${to} ${what} HELD`;
    case 'duplicated':
      return `=> ${to} ${what} TWICE`;
    case 'corrupted':
      return `-~ ${to} ${what} DAMAGED`;
    case 'late':
      return `request ${what} from ${from} is LATE: the RPC has already timed out`;
    case 'unknown':
      return `<? ${from} ${what} UNKNOWN`;
    case 'gave-up':
      return `gave up ${what}`;
    case 'save':
      return label === 'save' ? `disk${content}` : `disk: ${label}${content}`;
    case 'probe':
      return `probe "${label}"`;
    case 'fault':
      return `${label}:${text === '' ? content : ` ${text}`}`;
    case 'heal':
      return `${label} ends`;
    case 'action':
      return `fault ${label}`;
    case 'invocation':
      return `calls${content}`;
    case 'completion':
      return `returns${content}`;
    case 'log':
      return text;
    case 'state':
      return `* ${fieldsText(payload, PAYLOAD_ROOM)}`;
    case 'crash':
      return label.startsWith('exit') ? `CRASH, ${label}` : 'CRASH';
    case 'pause':
    case 'resume':
      return kind.toUpperCase();
    case 'restart':
      return record.incarnation === undefined
        ? 'RESTART'
        : `RESTART, incarnation ${record.incarnation}`;
    case 'start':
    case 'timer':
    case 'wake':
    case 'invoke':
      return `${kind} ${label === kind ? '' : label}`.trimEnd();
  }
}

function remark(record: TraceRecord, messages: Messages | undefined): string {
  const remarks = messages?.remarks(record) ?? '';
  return remarks === '' ? '' : ` (${remarks})`;
}
