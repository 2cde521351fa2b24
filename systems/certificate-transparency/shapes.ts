/** The shapes of the log's messages. Anyone can call the log, and the log can sign anything. */
import {
  isNatural,
  isNumber,
  isString,
  listOf,
  objectOf,
  type Shape,
  signed,
} from '../parts/shapes.ts';
import type { CtLog } from './contract.ts';

export const isCertificate: Shape = objectOf({ name: isString, key: isString, serial: isString });
export const isSct: Shape = signed(objectOf({ leaf: isString, timeMs: isNumber }));

/** The shapes of the log's replies. `isWellFormed` validates the hashes of a proof. */
export const replyShapes: Readonly<Record<keyof CtLog, Shape>> = {
  getHead: signed(objectOf({ size: isNatural, root: isString, timeMs: isNumber })),
  getConsistency: () => true,
  getInclusion: (reply) => reply === null || objectOf({ index: isNatural })(reply),
  getEntries: listOf(isCertificate),
};
