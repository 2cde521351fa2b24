/** Moves work into and out of the page: a project as a zip, and a failure as one JSON file. */
import type { SentFailure } from '../../../../framework/harness/files/sent-failure-file.ts';
import { EXERCISE, EXERCISE_SCENARIO, type Files } from '../../page-data.ts';
import type { Ide } from './ide.ts';
import { inputsOf, isFullLab, type ShownRun } from './state.ts';

const MAX_FAILURE_BYTES = 20e6;

function download(file: File): void {
  const link = { href: URL.createObjectURL(file), download: file.name };
  Object.assign(document.createElement('a'), link).click();
}

export async function exportProject(ide: Ide): Promise<void> {
  const { data, state } = ide;
  const optional = data.units.filter(({ lab }) => lab === 0).flatMap(({ files }) => files);
  const isStarted = optional.some((path) => state.files[path] !== data.skeletons[path]);
  const omitted = [...data.units[0]!.files, ...(isStarted ? [] : optional)];
  const own = Object.entries(state.files).filter(([path]) => !omitted.includes(path));
  try {
    const { zipProject } = await import('./archive.ts');
    const project = (await (await fetch(ide.assets.project)).json()) as Files;
    const zip = await zipProject({ ...project, ...Object.fromEntries(own) });
    download(zip);
    ide.notify(
      `Your labs were exported as ${zip.name}. Its README says how to install and grade them.`,
    );
  } catch (error) {
    ide.notify(`The project could not be exported. ${(error as Error).message}`);
  }
}

export async function importProject(ide: Ide, zip: File): Promise<void> {
  try {
    const files = await (await import('./archive.ts')).unzipSources(zip);
    const added = Object.keys(ide.state.files).filter((path) => !(path in ide.data.skeletons));
    const removed = Object.fromEntries(added.map((path) => [path, undefined]));
    if (!ide.replaceFiles({ ...removed, ...files }, 'import')) return;
    const others = ide.data.units
      .filter(isFullLab)
      .flatMap((unit) => unit.files)
      .filter((path) => !(path in files));
    const unchanged =
      others.length === 0 ? '' : ` The zip has no ${others.join(', ')}, so those are unchanged.`;
    const names = Object.keys(files).join(', ');
    ide.notify(`Imported ${names}.${unchanged} Your previous files are in the history.`);
  } catch (error) {
    ide.notify(`${zip.name} was not imported. ${(error as Error).message}`);
  }
}

/** Saves a run with the code that it has tested, and with none of the student's other labs. */
export function sendFailure(ide: Ide, { inputs, report }: ShownRun): void {
  const { unit } = ide.state;
  const { test, result } = report;
  const { reference } = inputs;
  const code = unit.id === EXERCISE ? { scenarioFile: EXERCISE_SCENARIO } : { reference };
  const failure: SentFailure = {
    format: 1,
    kind: 'failure',
    part:
      unit.parts.find(({ tests }) => tests.some(({ name }) => name === test))?.name ??
      ide.state.part,
    test,
    reason: result.reason ?? result.verdict,
    digest: result.digest,
    plan: { ...inputs.plan!, code },
    files: inputsOf(ide.data, unit, inputs.files),
  };
  const name = `${`${test}-seed-${result.seed}`.replaceAll(/\W+/g, '-')}.failure.json`;
  download(new File([JSON.stringify(failure, undefined, 1)], name, { type: 'application/json' }));
  ide.notify(
    `Saved ${name}, with the test, the seed and ${Object.keys(failure.files).join(', ')}. ` +
      `Its receiver can open it here with Import, or run “npx faultlab replay ${name}”.`,
  );
}

/** Reads a sent failure as text. Returns undefined after telling the student why it is invalid. */
export async function readFailure(ide: Ide, file: File): Promise<SentFailure | undefined> {
  try {
    if (file.size > MAX_FAILURE_BYTES) throw new Error(`${file.name} is larger than 20 MB.`);
    const failure = await ide.runs.grader.call('parseSentFailure', await file.text(), file.name);
    if (ide.data.units.some(({ parts }) => parts.some(({ name }) => name === failure.part)))
      return failure;
    throw new Error(`This page has no part “${failure.part}”.`);
  } catch (error) {
    ide.notify(`The failure was not opened. ${(error as Error).message}`);
    return undefined;
  }
}
