/** Builds the model of a key/value service to which operations have been added. */
import { ILLEGAL } from '../../porcupine-ts/model/model.ts';
import { versionedKvModel } from '../../porcupine-ts/models/versioned-kv.ts';
import type { VersionedKvInput } from '../../porcupine-ts/index.ts';
import { canonicalJson } from '../../sim/network/canonical-json.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import { runUserStep } from '../../framework/definitions/judge/user-step.ts';
import { valueText } from '../../framework/common/value-text.ts';
import {
  KV_OPERATIONS,
  type KvArgs,
  type KvOperation,
} from '../../framework/definitions/define/kv-operations.ts';

/** The model of the declared operations, against which labs 2, 4 and 5 are checked. */
export const kvModel: typeof versionedKvModel = declaredModel(KV_OPERATIONS);

/**
 * True if an operation has been added or redefined. A key's version may then fall, so an operation
 * that has returned ErrMaybe can still take effect at any later time.
 */
export const isKvExtended: boolean = kvModel !== versionedKvModel;

/**
 * Returns the model of some operations. For the course's get and put, that is `versionedKvModel`,
 * whose shortcuts rely on versions that only rise.
 * @throws UsageError if an added operation has no `step`
 */
function declaredModel(operations: Readonly<Record<string, KvOperation>>): typeof versionedKvModel {
  const base = versionedKvModel;
  const lacking = Object.keys(operations).find(
    (op) => !['get', 'put'].includes(op) && !operations[op]!.step,
  );
  if (lacking !== undefined)
    throw new UsageError(`KV_OPERATIONS: ${lacking} needs a step, which gives its right result`);
  if (Object.values(operations).every(({ step }) => step === undefined)) return base;
  const stepOf = ({ op }: VersionedKvInput): KvOperation['step'] => operations[op]?.step;
  return {
    name: 'declared-kv',
    partitionKey: ({ key }) => key,
    init: base.init,
    step(state, input, output) {
      const step = stepOf(input);
      if (step === undefined) return base.step(state, input, output);
      const [next, expected] = runUserStep(() => step(state, input as KvArgs));
      return output === undefined || canonicalJson(output) === canonicalJson(expected)
        ? next
        : ILLEGAL;
    },
    stateKey: canonicalJson,
    // A rejected put has written nothing, which spares the search most orders.
    isReadOnly: (input, output) => stepOf(input) === undefined && base.isReadOnly!(input, output),
    describeState: base.describeState!,
    describeOperation(input, output) {
      if (stepOf(input) === undefined) return base.describeOperation!(input, output);
      const { op, ...args } = input;
      const values = Object.values(args).map((value) => JSON.stringify(value));
      return `${op}(${values.join(', ')}) -> ${output === undefined ? '?' : valueText(output)}`;
    },
  };
}
