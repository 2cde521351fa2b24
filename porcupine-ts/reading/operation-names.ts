// A program may have its own name for one operation of a built-in model, such as `unlock` for
// `release`, because the model's `step` treats every name that it does not know as that operation.

import { isRecord, type Shapes } from '../model/shape.ts';

/** The operation that may have another name, by model. */
const RENAMABLE: Readonly<Record<string, string>> = {
  register: 'read',
  'cas-register': 'cas',
  'append-list': 'read',
  lock: 'release',
  mutex: 'acquire',
  set: 'remove',
  'versioned-kv': 'put',
  'versioned-kv-lab': 'put',
};

/** Returns the operation that an input with an unknown name stands for, if its arguments fit. */
export function renamedOperation(
  model: string,
  shapes: Shapes,
  input: unknown,
): string | undefined {
  const name = RENAMABLE[model];
  if (name === undefined || !isRecord(input)) return undefined;
  const own = shapes[name]!.input;
  const fits = (field: string): boolean =>
    field in own
      ? input[field] !== undefined || own[field]!.accepts(undefined)
      : input[field] == null;
  return Object.values(shapes).every((one) => Object.keys(one.input).every(fits))
    ? name
    : undefined;
}
