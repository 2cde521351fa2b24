/** Records the requests of a Go program's clerks, so that a scenario can check their results. */
import type { ClerkRequest } from '../../../kvsrv/index.ts';
import { decodeMessage } from './decode-messages.ts';
import { withLowerNames } from './text.ts';

/** A request as it crosses the network: encoded bytes, or an object for a server in TypeScript. */
interface SentRequest {
  readonly server: string;
  readonly args: unknown;
  reply?: unknown;
}

export class ClerkRequests {
  private running = 0;
  /** The requests of the only running operation. Those of concurrent ones cannot be told apart. */
  private sent: SentRequest[] | undefined;

  /** Records a request of the program, and returns the function that records its reply. */
  record(server: string, args: unknown): (reply: unknown) => void {
    const request: SentRequest = { server, args };
    this.sent?.push(request);
    return (reply) => void (request.reply = reply);
  }

  /**
   * Starts an operation, and returns the function that ends it. That function returns the requests
   * about the key, as `KvClerk.lastRequests` does.
   */
  start(key: string): () => readonly ClerkRequest[] | undefined {
    const own = (this.sent = this.running++ === 0 ? [] : undefined);
    return () => {
      const sent = (own === this.sent && this.sent) || [];
      this.running--;
      this.sent = undefined;
      const requests = sent.map(({ server, args, reply }): ClerkRequest => {
        return { server, args: fieldsOf(args), reply: fieldsOf(reply) };
      });
      // The clerk of lab 5 also asks for the configuration, which is stored under another key.
      const ofKey = requests.filter(({ args }) => args?.key === key);
      return sent.length > 0 && ofKey.length === 0 ? undefined : ofKey;
    };
  }
}

/** Returns the fields of a message, with the names of the TypeScript contracts. */
export function fieldsOf(message: unknown): Record<string, unknown> | undefined {
  if (message === undefined) return undefined;
  const value = typeof message === 'string' ? decodeMessage(message) : message;
  return typeof value === 'object' ? withLowerNames(value ?? {}) : {};
}
