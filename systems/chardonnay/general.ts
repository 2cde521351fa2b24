/** Tests transactions whose keys depend on the values that they read. */
import {
  bankModel,
  FIRST_BALANCE,
  fleet,
  linearizable,
  type Step,
} from '../../framework/authoring/index.ts';
import type { ChardonnayScenario } from './cluster.ts';
import type { Program } from './contract.ts';
import { checkedBalances } from '../../framework/authoring/workload/transactions.ts';

/** The account whose balance selects the account that a transaction pays into. */
const POINTER = 'k0';
const TARGETS = 4;

/** Reads the pointer, moves it if `moves` is true, and pays into the account that it selected. */
interface Payment {
  readonly moves: boolean;
}

const pointerStep = ({ moves }: Payment): Step =>
  moves ? { key: POINTER, add: 1 } : { key: POINTER };
const paymentStep = (pointer: number): Step => ({ key: `k${1 + (pointer % TARGETS)}`, add: 1 });

const programOf = (payment: Payment): Program =>
  function* () {
    yield paymentStep(yield pointerStep(payment));
  };

const paymentsAreSerializable = linearizable<
  ReturnType<typeof bankModel.init>,
  Payment,
  { readonly values: readonly number[] }
>(
  {
    name: 'payments',
    init: () => bankModel.init(),
    step(bank, payment, output) {
      const steps = [pointerStep(payment), paymentStep(bank[POINTER] ?? FIRST_BALANCE)];
      return bankModel.step(bank, { op: 'pay', steps }, output);
    },
  },
  { name: 'the programs are strictly serializable' },
);

export const generalTransactions: ChardonnayScenario = {
  name: 'chardonnay/general',
  part: 'general-transactions',
  description: 'each transaction reads which account to update, and some change that choice',
  defaults: { operations: 8, hasObserver: false },
  checks: [paymentsAreSerializable],
  plan: () => ({ clients: [] }),
  async run(t, { observer }) {
    const { clients, operations, convergeMs } = t.params;
    for (const id of fleet('c', clients)) {
      t.addClient(id, async (env) => {
        const { makeChardonnayClient, rules } = t.layers(env);
        const client = makeChardonnayClient(env, observer.layout, rules);
        for (let i = 0; i < operations; i++) {
          const payment = { moves: env.random.chance(1, 3) };
          await t.record(
            env,
            payment,
            () =>
              new Promise((resolve) =>
                client.runProgram!(programOf(payment), (values) =>
                  resolve({ values: checkedBalances(values, [true, true]) }),
                ),
              ),
          );
        }
      });
    }
    await t.expectDone('the run finishes', convergeMs, t.clientsDone(), () => {
      return 'a program did not commit, although nothing failed';
    });
  },
};
