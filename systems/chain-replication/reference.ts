import { anyMember, type Choose, lastMember } from '../parts/group-client.ts';
import type { Member, Participant } from '../parts/member.ts';
import { type ChainRules, chainRules, ChainServer } from './chain.ts';
import type { ChainServerConfig } from './contract.ts';
import { CraqServer } from './craq.ts';

/** The replaceable parts of chain replication. */
export interface ChainLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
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
