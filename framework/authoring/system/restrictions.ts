/**
 * Checks what the code under test asks of the nodes that a system provides. Those nodes also serve
 * each other, and store what they are given. Without this check, a solution could take over their
 * jobs, or use them as its database.
 */
import type { Hint } from '../../pack/pack.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** A message to a provided node. Its content is not validated yet. */
export interface RestrictedMessage {
  readonly from: string;
  /** The sender's role. Undefined for a client, or for a node that a scenario has added. */
  readonly role: string | undefined;
  readonly content: Readonly<Record<string, unknown>>;
}

/** Returns the rule that a message breaks, or undefined if the message is allowed. */
export type Restriction = (message: RestrictedMessage) => string | undefined;

/** The restrictions on a role's incoming messages, by message type or RPC method. */
export type Restrictions = Readonly<Record<string, Restriction>>;

/** Returns restrictions that forbid the nodes of `roles` to send any of the message `types`. */
export function notFrom(roles: readonly string[], types: readonly string[]): Restrictions {
  const restriction: Restriction = ({ role = '' }) =>
    roles.includes(role) ? `the role "${role}" may not send this request` : undefined;
  return Object.fromEntries(types.map((type) => [type, restriction]));
}

const RESTRICTIONS_CHECK = 'provided nodes get only the requests that the protocol allows';

export const restrictionsHint: Hint = {
  checks: [RESTRICTIONS_CHECK],
  guarantee: 'each node does only its own job',
  source: "the system's handout",
  tests: [],
  questions: ['Does the handout offer this request to this node, and with this content?'],
};

interface RestrictedRole<P> {
  nodes(params: P): readonly string[];
  readonly restricts?: Restrictions | undefined;
}

/** Fails the run when a message is sent that its receiver's role forbids. */
export function enforceRestrictions<P>(
  t: Tester<P, unknown>,
  roles: Readonly<Record<string, RestrictedRole<P>>>,
): void {
  const entries = Object.entries(roles);
  if (entries.every(([, { restricts }]) => restricts === undefined)) return;
  const byNode = new Map(
    entries.flatMap(([name, role]) => {
      const byType = new Map(Object.entries(role.restricts ?? {}));
      return role.nodes(t.params).map((id) => [id, { name, byType }] as const);
    }),
  );
  t.world.network.tap(({ from, to, type, value }) => {
    const restriction = byNode.get(to)?.byType.get(type);
    const content = (value ?? {}) as RestrictedMessage['content'];
    if (restriction === undefined) return;
    const rule = t.checking(() => restriction({ from, role: byNode.get(from)?.name, content }));
    if (rule === undefined) return;
    t.expect(RESTRICTIONS_CHECK, false, () => ({
      kind: `a forbidden "${type}"`,
      message: `${from} sent "${type}" to ${to}, but ${rule}`,
    }));
  }, false);
}
