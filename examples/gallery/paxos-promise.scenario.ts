/**
 * Single-decree Paxos, once for each of three keys.
 *
 * Bug: an acceptor that has missed a proposal's first phase accepts it without raising its promise.
 * It can then accept an older proposal, and forget a value that was chosen.
 * Fix: accepting a proposal also promises to reject older ones.
 * Source: Brooker, "The Bug in Paxos Made Simple" (2021).
 */
import { defineScenario, type Env } from 'faultlab';
import { callQuorum, params, SERVERS } from './parts.ts';

const PROPOSERS = ['c0', 'c1', 'c2'];

type Slot = { promised: number; accepted: number; value: string | null };
type Proposal = { key: string; ballot: number; value: string };

function acceptor(env: Env, fixed: boolean): void {
  const load = (key: string) => env.disk.load<Slot>(key, { promised: 0, accepted: 0, value: null });
  env.serve({
    prepare({ key, ballot }: Proposal) {
      const slot = load(key);
      if (ballot <= slot.promised) return false;
      slot.promised = ballot;
      env.disk.save(key, JSON.stringify(slot));
      return slot;
    },
    accept({ key, ballot, value }: Proposal) {
      const slot = load(key);
      if (ballot < slot.promised) return false;
      if (fixed) slot.promised = ballot;
      slot.accepted = ballot;
      slot.value = value;
      env.disk.save(key, JSON.stringify(slot));
      return true;
    },
  });
}

/** Returns the value that was chosen for the key. */
async function propose(env: Env, key: string, wanted: string): Promise<string> {
  for (let ballot = 1 + PROPOSERS.indexOf(env.id); ; ballot += PROPOSERS.length) {
    const slots = await callQuorum<Slot>(env, 'prepare', { key, ballot });
    if (slots) {
      const value = slots.reduce((a, b) => (b.accepted > a.accepted ? b : a)).value ?? wanted;
      if (await callQuorum(env, 'accept', { key, ballot, value })) return value;
    }
    await env.sleep(env.random.between(5, 30));
  }
}

export default defineScenario({
  name: 'paxos-promise',
  description: 'proposers agree on the value of each key',
  params,
  setup(t) {
    const chosen = new Map<string, string>();
    t.addNodes(SERVERS, (env) => acceptor(env, t.params.fixed));
    for (const id of PROPOSERS) {
      t.addClient(id, async (env) => {
        for (const key of ['k0', 'k1', 'k2']) {
          await env.sleep(env.random.between(0, 20));
          const value = await propose(env, key, `${id}-${key}`);
          const first = chosen.get(key) ?? value;
          chosen.set(key, first);
          t.expect('agreement', value === first, () => ({
            message: `${key} is both ${first} and ${value}`,
            subject: { key },
          }));
        }
      });
    }
  },
});
