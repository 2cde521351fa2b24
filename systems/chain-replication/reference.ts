import { anyMember, type Choose, lastMember } from '../parts/group-client.ts';
import type { Member, Participant } from '../parts/member.ts';
import { type ChainRules, chainRules, ChainServer } from './chain.ts';
import type { ChainServerConfig } from './contract.ts';
import { CraqServer } from './craq.ts';

/** The parts of chain replication that a known bug or a user's implementation can replace. */
export interface ChainLayers {
  /**
   * Creates a server. A user's implementation exports this function, and can ignore `rules`, which
   * exists to vary the behavior of the reference implementation.
   */
  readonly makeChainServer: (
    member: Member,
    config: ChainServerConfig,
    rules: ChainRules,
  ) => Participant;
  readonly rules: ChainRules;
  /** Chooses the server to which a client sends a query. */
  readonly queried: Choose;
}

export const chainLayers: ChainLayers = {
  makeChainServer: (member, config, rules) => new ChainServer(member, config, rules),
  rules: chainRules,
  queried: lastMember,
};

export const craqLayers: Partial<ChainLayers> = {
  makeChainServer: (member, config, rules) => new CraqServer(member, config, rules),
  queried: anyMember,
};

/** The paper's weak variant (§5.1), in which any server replies to queries from its own state. */
export const weakLayers: Partial<ChainLayers> = {
  rules: { ...chainRules, answersQueries: () => true },
  queried: anyMember,
};
