/** Recognizes the failure messages of the course's testers from 2020 to 2026. */

/** The topic of a failure message. */
export type Complaint = 'progress' | 'log' | 'snapshot' | 'cost' | 'history' | 'result';

/** The first topic with a matching pattern applies. */
const PATTERNS: Readonly<Record<Complaint, readonly RegExp[]>> = {
  /** Something did not happen in time. */
  progress: [
    /took longer than|failed to reach agreement|expected one leader, got none|decided for index/i,
    /did(n't| not) (complete|return|finish|stop|find a leader)|timed? ?out/i,
    /only \d+ srvs|few gets finished|Leader not found/i,
  ],
  /** A server's saved Raft state is too large. */
  log: [/not trimmed|log size too large|RaftStateSize\(\)/i],
  /** The snapshots are too large, or should not exist. */
  snapshot: [/snapshot (too large|is non-empty)|state are too big|too much space/i],
  /** The servers use too much time or memory, or too many RPCs. */
  cost: [/too (slow|high|many RPC|much memory|few ops)|snapshots? should/i],
  /** A check of all operations has failed after the clients have ended. */
  history: [/not linearizable|Wrong number of puts|puts (\d+ )?on server/],
  /** The tester has rejected the result or the effect of a call that has just returned. */
  result: [
    /\b(Get|Put)\b.*\b(err|error|failed|wrong|returns|returned a value|expected)\b/i,
    /Wrong (error|value|version)|wrong expecting|more than once|two clients acquired/,
    /in Append result|in return(ed values)?\b|incorrect len|in minority completed/,
    /\bexpected \d+ (got|instead of) \d/i,
    /\b(Static|Num|Shards|Groups\)?)( is)? wrong|wrong (num|servers)|(is|isn't) a member/,
    /(missing|invalid) group|wanted \d+ groups|larger than min|non-minimal transfer/,
    /expected shard|too many shards|moved from gid|Move should increase/,
    /didn't recover|\b(join|leave)(Groups)? (failed|finished|returned)/i,
  ],
};

/** Returns undefined for an unknown message. */
export function complaintOf(message: string): Complaint | undefined {
  const topics = Object.keys(PATTERNS) as Complaint[];
  return topics.find((topic) => PATTERNS[topic].some((pattern) => pattern.test(message)));
}
