/** Recognizes the fields of Raft's RPCs under the names that solutions commonly give them. */
import { paperMethod } from '../../../../raft/checking/rpc-names.ts';
import { lowerFirst } from '../text.ts';

/** For each type of message, the paper's names and their synonyms, without `log` and `_`. */
const SYNONYMS: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  RequestVote: {
    term: /^(candidate|cur|current)?term$/,
    candidateId: /^candidate(id|index|idx)?$/,
    lastLogIndex: /^last(index|idx)$/,
    lastLogTerm: /^lastterm$/,
  },
  'RequestVote.reply': { voteGranted: /^(is)?(vote)?grant(ed)?$/ },
  AppendEntries: {
    term: /^(leader|cur|current)?term$/,
    leaderCommit: /^(leader)?commit(ted)?(index|idx)?$/,
    prevLogIndex: /^pre(v|vious)?(index|idx)$/,
    prevLogTerm: /^pre(v|vious)?term$/,
    entries: /^(entries|s|)$/,
  },
  'AppendEntries.reply': { success: /^(is)?(success(ful)?|ok)$/ },
  InstallSnapshot: { lastIncludedIndex: /^(lastincluded?|snapshot)?(index|idx)$/ },
};

/** The results of {@link paperNames}, by the type of message and the names of its fields. */
const knownStructs = new Map<string, readonly string[]>();

/**
 * Gives the fields of a Go struct lower-case names, and the paper's names if they are recognized.
 * @param type the RPC's method, followed by `.reply` for a reply
 */
export function withPaperNames(type: string, message: unknown): unknown {
  if (typeof message !== 'object' || message === null || Array.isArray(message)) return message;
  const names = Object.keys(message);
  const key = `${type} ${names.join(' ')}`;
  let renamed = knownStructs.get(key);
  if (renamed === undefined) knownStructs.set(key, (renamed = paperNames(type, names)));
  const values: unknown[] = Object.values(message);
  const fields: Record<string, unknown> = {};
  for (let i = 0; i < values.length; i++) fields[renamed[i]!] = values[i];
  return fields;
}

function paperNames(type: string, names: readonly string[]): string[] {
  const renamed = new Map<string, string>();
  const paperType = `${paperMethod(type)}${type.endsWith('.reply') ? '.reply' : ''}`;
  for (const [paper, synonyms] of Object.entries(SYNONYMS[paperType] ?? {})) {
    const fitting = names.filter((name) => synonyms.test(name.toLowerCase().replace(/log|_/g, '')));
    if (fitting.length === 1) renamed.set(fitting[0]!, paper);
  }
  return names.map((name) => renamed.get(name) ?? lowerFirst(name));
}
