/** Your implementation of chain replication. README.md describes the task. */
import type { Member, Request, View } from 'faultlab/systems';
import type { ChainServerConfig, MakeChainServer } from 'faultlab/systems/chain-replication';

class ChainServer {
  readonly member: Member;
  readonly config: ChainServerConfig;

  constructor(member: Member, config: ChainServerConfig) {
    this.member = member;
    this.config = config;
    member.env.receive({
      query: (request: Request, client) => this.query(request, client),
      update: (request: Request, client) => this.update(request, client),
    });
    // Your code here: receive the messages of your neighbours with member.receive({ ... }).
  }

  /** True if this server has every update that was ever acknowledged to a client. */
  get isReady(): boolean {
    // Your code here: a server that joins later needs a copy of the state first.
    return true;
  }

  /** Called when the master has changed the chain. */
  adopt(_view: View, _before: View): void {
    // Your code here: adapt to a new predecessor or successor, or to becoming the tail (§3.1).
  }

  private query(_request: Request, _client: string): void {
    // Your code here: reply with member.env.send(client, 'reply', { number, value }).
  }

  private update(_request: Request, _client: string): void {
    // Your code here: apply the update and forward it to member.successor.
  }
}

export const makeChainServer: MakeChainServer = (member, config) => new ChainServer(member, config);
