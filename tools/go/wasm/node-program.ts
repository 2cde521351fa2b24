/** Compiles the program of a lab, and infers the fields of its Raft. */
import { goOutputLimit } from './flood-watch.ts';
import type { RecordingSink, UserCode } from '../../../framework/loader/user-code/user-code.ts';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import type { RecordedCode } from '../record/code-tables.ts';
import { StepOutput, StepReader } from '../record/step-reader.ts';
import type { Start } from './go-process.ts';
import { decodeMessages } from './decode-messages.ts';
import { buildModule } from './node-build.ts';
import { trackEdits } from '../build/node-build-inputs.ts';
import type { GoConfig } from './raft-fields/node-config.ts';
import { cachedInference, hashInferenceCode } from './raft-fields/node-field-cache.ts';
import { inferRaftFields, type Inference } from './raft-fields/node-infer-fields.ts';
import { Instance, Template, type ProgramRecorder } from './node-instance.ts';
import type { Lab, LabModule } from '../build/node-module.ts';
import type { WatchInvariants } from './raft-fields/invariant-watch.ts';
import { namesInCode } from './raft-fields/raft-fields.ts';
import { findGoStubs } from '../build/node-unwritten.ts';

/** A compiled program, and the fields of its Raft if it has one. */
export interface LoadedProgram extends Inference {
  readonly start: Start;
  /** Makes `start` run an instrumented program, until the returned function is called. */
  readonly record: NonNullable<UserCode['record']>;
  readonly decodeMessages: NonNullable<UserCode['decodeMessages']>;
}

/** The program that this thread has loaded most recently. */
let last:
  | { readonly key: string; readonly program: LoadedProgram; readonly isOutdated: () => boolean }
  | undefined;

/**
 * Returns the most recently loaded program if it has the same key, and otherwise calls `load`.
 * Grading runs dozens of scenarios with the same program, and loading it again for each would also
 * discard the machine code that V8 has optimized.
 * @param key a string that changes whenever an input of the program changes
 */
export async function reusingLastProgram(
  module: LabModule,
  key: string,
  load: () => Promise<LoadedProgram>,
): Promise<LoadedProgram> {
  if (last?.key === key && !last.isOutdated()) return last.program;
  // After an edit during the build, the program is not the one that the key describes.
  const isOutdated = trackEdits(module);
  const program = await load();
  last = { key, program, isOutdated };
  return program;
}

/**
 * Loads the program of a lab.
 * @throws UserCodeError if the module does not compile, or `config` names an unknown field
 */
export async function loadProgram(
  module: LabModule,
  lab: Lab,
  config: GoConfig,
  watch: WatchInvariants,
): Promise<LoadedProgram> {
  const template = new Template(await buildModule(module, lab));
  const plain = startOf(template, config.maxStallMs);
  let current = plain;
  let instrumented: Template | undefined;
  const inference: Inference = /^lab[12]/.test(lab) ? {} : await inferFields(module, config, watch);
  const record: LoadedProgram['record'] = async (recorder) => {
    recorder.fieldNames = inference.fields && namesInCode(inference.fields);
    instrumented ??= new Template(await buildModule(module, lab, true).catch(rejectInstrumented));
    current = startOf(
      instrumented,
      config.maxStallMs,
      connect(recorder, instrumented.program.recorded!),
    );
    return () => void (current = plain);
  };
  return {
    ...inference,
    start: (host) => current(host),
    record,
    decodeMessages: (trace) =>
      decodeMessages(
        trace,
        new Map([...template.descriptors, ...(instrumented?.descriptors ?? [])]),
      ),
  };
}

/** The solution itself compiles, so a compile error must not read as if it were the user's. */
function rejectInstrumented(error: unknown): never {
  if (!(error instanceof UserCodeError)) throw error;
  const cause = /\S+\.go:\d+.*/.exec(error.message)?.[0] ?? error.message;
  throw new UserCodeError(`Faultlab's hooks for recording do not compile: ${cause}`);
}

/** Of a long run, only this many first events are recorded in addition to its end. */
const FIRST_EVENTS = 2000;

/** Lower IDs are left to the steps of a scenario in TypeScript. */
const FIRST_STEP_ID = 500_000_000;

/**
 * Adds a program's files and sites to a recording, which may also have those of a scenario.
 * Returns a function that creates the recorder of one process.
 */
function connect(recorder: RecordingSink, code: RecordedCode): () => ProgramRecorder {
  const { files, sites } = code;
  const [firstFile, firstSite] = [recorder.files.length, recorder.sites.length];
  recorder.files.push(...files);
  for (const site of sites) recorder.sites.push({ ...site, file: site.file + firstFile });
  const output = new StepOutput(recorder.log, firstSite, FIRST_STEP_ID);
  return () => ({
    steps: new StepReader(code, output),
    log: recorder.log,
    isWanted() {
      const { log } = recorder;
      if (log.event < FIRST_EVENTS && !log.isPaused) log.isOpen = true;
      return log.event < FIRST_EVENTS || log.event >= log.firstEvent;
    },
    warn(node, text) {
      // Many servers repeat the same warning, so only its last occurrence is reported.
      recorder.findings.set(text, { text: `${node} ${text}.`, event: recorder.log.event });
    },
  });
}

function startOf(
  template: Template,
  maxStallMs?: number,
  createRecorder?: () => ProgramRecorder,
): Start {
  return (host) => {
    const instance = new Instance(template, host, createRecorder?.());
    if (maxStallMs !== undefined) instance.allowStalls(maxStallMs);
    return instance;
  };
}

/** The result of {@link hashInferenceCode}, which is computed once per thread. */
let inferenceCodeHash: string | undefined;

/** Infers Raft's fields with the program of lab 3. Labs 4 and 5 use the same Raft. */
export async function inferFields(
  module: LabModule,
  config: GoConfig,
  watch: WatchInvariants,
): Promise<Inference> {
  const program = await buildModule(module, 'lab3');
  const { folder, variables } = program;
  inferenceCodeHash ??= `${hashInferenceCode()} ${goOutputLimit()}`;
  const unwritten = findGoStubs(module)
    .map(({ part }) => part)
    .filter((part) => part < '4');
  const inputs = { folder, variables, config, codeHash: [inferenceCodeHash, ...unwritten].join() };
  return await cachedInference(inputs, async () =>
    inferRaftFields(startOf(new Template(program)), config, watch, module.edition, unwritten),
  );
}
