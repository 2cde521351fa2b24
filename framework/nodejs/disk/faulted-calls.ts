/** Adds to the trace which call of a program a disk fault has hit, and what that call returned. */
import { basename } from 'node:path';
import { callSites, packageOf, sourceOfFrame } from '../runtime/call-sites.ts';
import { perProcess } from '../runtime/current.ts';

/** The label of the trace records, which the timeline of a failure shows as faults. */
const FAULTED_CALL = 'faulted call';

/** `starters` holds the stacks that have started the running operation, latest first. */
const calls = perProcess((owner) => ({ owner, starters: [] as NodeJS.CallSite[][] }));

/** An operation such as `writeFile` starts others, so a few earlier stacks are kept. */
const STARTERS_MAX = 4;

/**
 * Wraps the work of an asynchronous operation, so that a fault in it can name the present caller.
 */
export function withCaller<A extends unknown[]>(work: (...args: A) => void): (...args: A) => void {
  const own = calls();
  // Capturing a stack is slow, so a run without a trace does not.
  if (!own.owner.world.kernel.isTraced) return work;
  const starters = [callSites(), ...own.starters].slice(0, STARTERS_MAX);
  return (...args) => {
    own.starters = starters;
    try {
      work(...args);
    } finally {
      own.starters = [];
    }
  };
}

/** @param outcome the call and its result, such as `write of /a wrote 363 of 730 bytes` */
export function noteFaultedCall(outcome: string): void {
  const { owner, starters } = calls();
  const { kernel } = owner.world;
  if (!kernel.isTraced) return;
  const caller = [callSites(), ...starters].map(callerText).find((text) => text !== '') ?? '';
  const { id: node, incarnation } = owner.incarnation;
  kernel.addTraceRecord({
    kind: 'log',
    node,
    incarnation,
    label: FAULTED_CALL,
    text: outcome + caller,
  });
}

/** Names the innermost caller. If that is in a package, also names the program's own line. */
function callerText(sites: readonly NodeJS.CallSite[]): string {
  const frames = sites.flatMap((site) => {
    const place = sourceOfFrame(site);
    if (place === undefined) return [];
    const inPackage = packageOf(place.file);
    const path =
      inPackage === undefined
        ? basename(place.file)
        : place.file.replaceAll('\\', '/').replace(/.*node_modules\//, '');
    return [{ inPackage, text: `${path}:${place.line}` }];
  });
  const [inner] = frames;
  if (inner === undefined) return '';
  const own = frames.find(({ inPackage }) => inPackage === undefined);
  const origin = own === undefined || own === inner ? '' : ` from ${own.text}`;
  return `, called at ${inner.text}${origin}`;
}
