/**
 * Finds the statement that has sent what the course's code rejects: an RPC that labrpc cannot
 * dispatch, or a value that gob cannot encode. These fail on a goroutine of the tester, so
 * the stack of the failure has no line of the student's.
 */
import { describeFrame } from '../stacks.ts';
import { studentFrames, type RawRecord } from './raw-trace.ts';

const DISPATCH_ERROR = /reflect: Call using|labrpc\.\w+\.dispatch\(\): unknown/;
const UNREGISTERED = /gob: type not registered for interface: (\S+(?: \{\})?)/;

/**
 * Returns a line that says where the rejected RPC or value was sent. Returns undefined for any
 * other failure.
 * @param module the import path of the labs
 */
export function describeRejected(
  records: readonly RawRecord[],
  reason: string,
  module: string,
): string | undefined {
  const locate = (action: string, stack: readonly string[] = []): string | undefined => {
    const callers = studentFrames(stack, module).slice(0, 2).map(describeFrame);
    return callers.length === 0 ? undefined : `${action} at ${callers.join(', called from ')}`;
  };
  const type = UNREGISTERED.exec(reason)?.[1];
  if (type !== undefined) return describeUnregistered(type, records, module);
  if (DISPATCH_ERROR.test(reason)) {
    const call = findLast(records, 'call', ({ method }) =>
      reason.includes(method.split('.').at(-1)!),
    );
    return call && locate(`${call.method} was last called`, call.stack);
  }
  return undefined;
}

/**
 * Names the function that starts a server only if it is clear which kind of server needs the type.
 * @param type a type as Go prints it, such as `rsm.Op`
 */
function describeUnregistered(type: string, records: readonly RawRecord[], module: string): string {
  const frames = records.flatMap((record) =>
    record.kind === 'create' ? studentFrames(record.stack, module).slice(0, 1) : [],
  );
  const owner = /^(\w+)\.\w+$/.exec(type)?.[1];
  const own = frames.findLast(({ file }) => file.split('/').at(-2)?.replace(/1$/, '') === owner);
  const frame = own ?? (new Set(frames.map(describeFrame)).size === 1 ? frames[0] : undefined);
  const place = frame === undefined ? '' : `. A server can do so in ${describeFrame(frame)}`;
  return `Call labgob.Register with a value of type ${type} wherever one is encoded${place}`;
}

function findLast<Kind extends RawRecord['kind']>(
  records: readonly RawRecord[],
  kind: Kind,
  isMatch: (record: RawRecord<Kind>) => boolean,
): RawRecord<Kind> | undefined {
  const ofKind = records.filter((record) => record.kind === kind) as unknown as RawRecord<Kind>[];
  return ofKind.findLast(isMatch);
}
