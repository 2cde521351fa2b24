import { z } from 'zod';
import { worldChoices } from '../../definitions/define/world-choices.ts';
import { faultAction } from '../../definitions/files/fault-file.ts';
import {
  experimentIdentity,
  messageOverride,
  planFormat,
} from '../../definitions/files/plan-file.ts';
import { MAX_MOVE_AT_MS } from '../../pack/moves.ts';
import { RunSpecError, withCurrentNames, type RunSpec } from '../../pack/run-spec.ts';
import { describeIssue } from '../../definitions/define/schema-problem.ts';

const choice = z.string().optional();

const atMs = z.number().min(0).max(MAX_MOVE_AT_MS);
const nodes = z.array(z.string());

const intent = z.object({ op: z.string() }).catchall(z.json());
const client = z.strictObject({
  id: z.string(),
  settings: z.record(z.string(), z.json()),
  intents: z.array(intent),
});

const move = z.discriminatedUnion('do', [
  z.strictObject({ do: z.enum(['crash', 'restart', 'pause', 'resume']), node: z.string(), atMs }),
  z.strictObject({
    do: z.literal('timeout'),
    node: z.string(),
    atMs,
    untilSend: z.boolean().optional(),
  }),
  z.strictObject({ do: z.literal('partition'), sides: z.tuple([nodes, nodes]), atMs }),
  z.strictObject({ do: z.literal('cut'), from: nodes, to: nodes, atMs }),
  z.strictObject({ do: z.literal('heal'), atMs }),
  z.strictObject({
    do: z.enum(['remove', 'reschedule']),
    fault: z.string(),
    atMs,
    untilMs: atMs.optional(),
  }),
  z.strictObject({
    do: z.enum(['drop', 'delay', 'duplicate']),
    from: z.string(),
    to: z.string(),
    type: z.string(),
    n: z.int().min(0),
    delayMs: atMs.optional(),
  }),
  z.strictObject({
    do: z.literal('request'),
    intent: intent.optional(),
    atMs,
  }),
]);

const schema: z.ZodType<RunSpec> = z.strictObject({
  scenario: z.string(),
  seed: z.string().min(1),
  plan: planFormat.schema.optional(),
  experiment: experimentIdentity.optional(),
  bug: z.string().optional(),
  specimen: z.string().optional(),
  faultlab: z.string().optional(),
  params: z.record(z.string(), z.json()).optional(),
  world: z.strictObject(Object.fromEntries(worldChoices.map((name) => [name, choice]))).optional(),
  edits: z
    .strictObject({
      withoutFaults: z.boolean().optional(),
      clients: z.array(client).optional(),
      gone: z.array(z.string()).optional(),
      faults: z.array(faultAction).optional(),
      messages: z.array(messageOverride).optional(),
    })
    .optional(),
  moves: z.array(move).optional(),
});

/**
 * Validates a run spec from an untrusted source, such as a URL.
 * @throws RunSpecError that names the invalid field
 */
export function parseRunSpec(value: unknown): RunSpec {
  const read = schema.safeParse(value);
  if (read.success) return withCurrentNames(read.data);
  const issue = read.error.issues[0]!;
  throw new RunSpecError(`${issue.path.join('.') || 'the run'}: ${describeIssue(issue, value)}`);
}
