import { JsonMachine } from '../parts/json-machine.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Reply, Request } from './messages.ts';

interface State {
  readonly texts: Map<string, string>;
  /**
   * The last reply to each client. It is part of the replicated state, because all replicas must
   * give the same reply to a repeated request.
   */
  readonly replies: Record<string, Omit<Reply, 'view'>>;
}

/** The replicated service: a key/value store whose string values clients read and append to. */
export class Service extends JsonMachine<State> {
  constructor() {
    super({ texts: new Map(), replies: {} });
  }

  /** Returns the timestamp and the result of the client's last executed request. */
  lastReply(client: string): Omit<Reply, 'view'> | undefined {
    return this.state.replies[client];
  }

  /** Returns true if the client's request `t`, or a later one, has been executed. */
  hasExecuted(client: string, t: number): boolean {
    return t <= (this.lastReply(client)?.t ?? 0);
  }

  /** Executes a request. Returns false, and changes nothing, if it has already been executed. */
  doOp({ by: client, content: { t, key, text } }: Signed<Request>): boolean {
    if (this.hasExecuted(client, t)) return false;
    const { texts, replies } = this.state;
    const result = texts.get(key) ?? '';
    if (text !== undefined) texts.set(key, result + text);
    replies[client] = { t, result };
    return true;
  }
}
