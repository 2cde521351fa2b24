/** A message that a server has sent or received. */
export interface ObservedMessage {
  readonly method: string;
  readonly args: unknown;
  /** The reply, or undefined if the message is a request. */
  readonly reply: unknown;
  /** True if the server sent the message, false if it received it. */
  readonly isOwn: boolean;
}

export function termOf({ args, reply }: ObservedMessage): number | undefined {
  const { term } = (reply ?? args ?? {}) as { readonly term?: unknown };
  return typeof term === 'number' ? term : undefined;
}

export function isPositive(reply: unknown, field: 'voteGranted' | 'success'): boolean {
  return (reply as Readonly<Record<string, unknown>> | undefined)?.[field] === true;
}
