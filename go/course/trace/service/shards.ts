/** Describes how a shard has moved between the groups of lab 5 (2025 and later). */
import { groupBy, largestGroups } from '../../../../harness/group-by.ts';
import { shardOf } from '../../../../shardkv/index.ts';
import { integerConstantIn, maskCommentsAndLiterals } from '../../../build/source-text.ts';
import { describeFrame, type Frame } from '../../stacks.ts';
import { groupOf, studentFrames } from '../raw-trace.ts';
import type { Rpc } from '../rpcs.ts';
import { describeTime, originOf } from './phrases.ts';
import { errOf, fieldOf, type ServiceTrace } from './service-trace.ts';

/** The number of steps that are listed. A move has three. */
const MAX_STEPS = 3;

/** A FreezeShard, InstallShard or DeleteShard to which a group has replied OK. */
interface Step {
  readonly rpc: Rpc;
  readonly group: string;
  /** The number of the configuration. */
  readonly num: number;
  readonly ns: number;
}

/** A step whose number is lower than that of a step to which its group has replied OK. */
interface OutdatedStep {
  readonly step: Step;
  readonly newer: Step;
}

/** Returns NShards from the source of shardcfg.go, if its Key2Shard still uses FNV-1a. */
export function shardCountIn(source: string): number | undefined {
  const isUsual = /\bfunc Key2Shard\([^}]*\bfnv\.New32a\(\)/.test(maskCommentsAndLiterals(source));
  return isUsual ? integerConstantIn(source, 'NShards') : undefined;
}

/** Returns the shard of a key, or undefined if the solution's mapping is unknown. */
export function shardOfKey(key: string, { shardCount }: ServiceTrace): number | undefined {
  return shardCount === undefined ? undefined : shardOf(key, shardCount);
}

/** Returns the shard that an RPC freezes, installs or deletes. Undefined for any other RPC. */
export function movedShard({ method, args }: Rpc): number | undefined {
  const shard = /^(Freeze|Install|Delete)(Shard)?$/.test(method) && fieldOf(args, 'shard');
  return typeof shard === 'number' ? shard : undefined;
}

/**
 * Lists the last steps of a shard's moves, and points out a step with an outdated number. Returns
 * no line if the shard has never moved.
 * @param untilNs the time after which steps are ignored
 */
export function describeShard(trace: ServiceTrace, shard: number, untilNs: number): string[] {
  const { module } = trace;
  const all = successfulSteps(trace.rpcs);
  const steps = all.filter(({ rpc, ns }) => movedShard(rpc) === shard && ns <= untilNs);
  if (steps.length === 0) return [];
  const listed = firstSteps(steps)
    .slice(-MAX_STEPS)
    .map((step) => {
      const site = callSite(step, module);
      const place = site === undefined ? '' : ` (${site.file.split('/').at(-1)}:${site.line})`;
      return describeStep(step) + place;
    });
  const outdated = findOutdated(steps, firstSteps(all), module);
  return [
    `Last successful steps for shard ${shard}: ${listed.join(', ')}`,
    ...(outdated === undefined ? [] : [`  ${describeOutdated(outdated, module)}`]),
  ];
}

function describeOutdated({ step, newer }: OutdatedStep, module: string): string {
  const [origin, site] = [originOf(step.rpc, module), callSite(step, module)];
  return [
    `At ${describeTime(step.ns)} ${step.group} replied OK to ${step.rpc.method} ` +
      `number ${step.num}, and earlier to ${newer.rpc.method} with the higher number ` +
      `${newer.num} (event ${step.rpc.handlerEvent})`,
    ...(origin === undefined ? [] : [`It chose OK at ${origin}`]),
    ...(site === undefined ? [] : [`The request came from ${describeFrame(site)}`]),
  ].join('. ');
}

/** Returns the successful steps of all shards, in the order of their replies. */
function successfulSteps(rpcs: readonly Rpc[]): Step[] {
  return rpcs
    .filter((rpc) => movedShard(rpc) !== undefined && errOf(rpc) === 'OK')
    .map((rpc) => {
      const num = Number(fieldOf(rpc.args, 'num'));
      return { rpc, group: groupOf(rpc.to ?? ''), num, ns: rpc.replier!.ns };
    })
    .filter(({ num }) => !Number.isNaN(num))
    .toSorted((a, b) => a.ns - b.ns);
}

/** Leaves out the steps that repeat an earlier step. */
function firstSteps(steps: readonly Step[]): Step[] {
  const same = groupBy(steps, (step) => `${movedShard(step.rpc)} ${describeStep(step)}`);
  return [...same.values()].map(([first]) => first!);
}

/**
 * Finds the last step whose number is lower than one that its group has accepted before. A correct
 * group may ignore such a request and still reply OK, so a step counts only if its OK comes from
 * the line at which groups usually accept that method.
 * @param usual the steps of all shards, without repetitions
 */
function findOutdated(
  steps: readonly Step[],
  usual: readonly Step[],
  module: string,
): OutdatedStep | undefined {
  const usualOrigins = new Map(
    [...groupBy(usual, ({ rpc }) => rpc.method).values()].map((ofMethod) => {
      const { rpc } = largestGroups(ofMethod, (step) => originOf(step.rpc, module))[0]![0]!;
      return [rpc.method, originOf(rpc, module)];
    }),
  );
  const highest = new Map<string, Step>();
  const outdated = steps.flatMap((step) => {
    const newer = highest.get(step.group);
    if (newer !== undefined && newer.num > step.num) return [{ step, newer }];
    if (newer?.num !== step.num) highest.set(step.group, step);
    return [];
  });
  return outdated.findLast(({ step: { rpc } }) => {
    const origin = originOf(rpc, module);
    return origin !== undefined && origin === usualOrigins.get(rpc.method);
  });
}

function describeStep({ rpc, num, group }: Step): string {
  return `${rpc.method} number ${num} on ${group}`;
}

/** Returns the controller's line that has called the group's clerk, or else the clerk's line. */
function callSite({ rpc }: Step, module: string): Frame | undefined {
  const frames = studentFrames(rpc.stack, module);
  return frames.find(({ file }) => !file.includes('/shardgrp/')) ?? frames[0];
}
