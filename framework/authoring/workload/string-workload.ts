import { fleet } from '../../definitions/define/fleet.ts';
import type { Hint } from '../../pack/pack.ts';
import { withReplacements } from './awkward-inputs.ts';
import { drawClients } from '../../definitions/define/clients.ts';
import { workFields } from './keyed.ts';
import {
  addTextClient,
  appendOps,
  drawTexts,
  type TextClerk,
  textsAreLinearizable,
} from './texts.ts';
import {
  type ClientLoad,
  loadOfClient,
  loadOfReader,
  withSameValue,
  type Workload,
} from './workload.ts';

const linearizabilityHint: Hint = {
  checks: [textsAreLinearizable.name],
  guarantee: 'each operation takes effect exactly once, between its call and its return',
  source: 'Herlihy and Wing, "Linearizability", 1990',
  tests: [],
  questions: [
    'Can a server reply to a read after another server has taken over and accepted a write?',
    'What happens to a write that a client sends again because the reply was lost?',
    'Can a crash lose a write that was already acknowledged?',
  ],
};

/**
 * Returns a workload whose clients read and write strings by key. Its history must be linearizable.
 * @param ops the operations to draw from. Default: `get` and `append`, because every read then
 *   reveals lost, repeated and reordered writes
 */
export function stringWorkload(
  ops: readonly (keyof TextClerk)[] = appendOps,
): Workload<ClientLoad, TextClerk> {
  return {
    params: workFields,
    checks: [textsAreLinearizable],
    hints: [linearizabilityHint],
    drawClients: (stream, params, needs = {}) =>
      drawClients(stream, params.clients, (random, i) => {
        const isReader = i === 0 && needs.hasReader === true;
        if (isReader) return drawTexts(random, ['get'], loadOfReader(params, needs));
        return drawTexts(random, ops, loadOfClient(params, i, needs));
      }),
    inputs: ({ keys }) => ({ names: fleet('k', keys) }),
    repeat: withSameValue('put', 'append'),
    addClient: addTextClient,
    async audit(t, connect) {
      const keys = withReplacements(t, fleet('k', t.params.keys));
      const intents = keys.map((key) => ({ op: 'get', key, thinkMs: 0 }));
      addTextClient(t, { id: 'auditor', settings: {}, intents }, connect);
      await t.clientsDone();
    },
    minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
  };
}
