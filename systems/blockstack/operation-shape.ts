import { isString, objectOf, type Shape, signed } from '../parts/shapes.ts';
import type { Action, Operation } from './contract.ts';

const ACTION_SHAPES = new Map<Action['op'], Shape>([
  ['preorder', objectOf({ commitment: isString })],
  ['register', objectOf({ name: isString, salt: isString })],
  ['update', objectOf({ name: isString, zoneHash: isString })],
  ['transfer', objectOf({ name: isString, to: isString })],
  ['revoke', objectOf({ name: isString })],
]);

const envelopeShape = signed(objectOf({ consensus: isString }));

/**
 * Returns true if a transaction's data is a well-formed name operation. Anyone can write to the
 * blockchain, so a block also has plain payments and the data of other applications (§4.1).
 */
export function isOperation(data: unknown): data is Operation {
  if (!envelopeShape(data)) return false;
  const { content } = data as Operation;
  return ACTION_SHAPES.get(content.op)?.(content) === true;
}
