/** Moves work into and out of the page: a project as a zip, and a failure as one JSON file. */
import type { SentFailure } from '../../../../framework/definitions/files/sent-failure-file.ts';
import { download } from '../../../viewer/parts/download.ts';
import { EXERCISE, EXERCISE_SCENARIO, type Files } from '../../page-data.ts';
import type { Ide } from './ide.ts';
import { describedRun, type ShownRun } from './state.ts';

const MAX_FAILURE_BYTES = 20e6;

/** Returns true, and says so, if the page shows a received failure and not the user's work. */
function rejectIfReceived(ide: Ide, action: string): boolean {
  if (ide.state.received === undefined) return false;
  ide.notify(
    `Nothing was ${action}, because this is not your work. Press “Back to my work” first.`,
  );
  return true;
}

/** Saves the five labs as a project. The first exercise and lab 0 are added once started. */
export async function exportProject(ide: Ide): Promise<void> {
  if (rejectIfReceived(ide, 'exported')) return;
  const { data, state } = ide;
  const omitted = [undefined, 0]
    .map((lab) => data.units.filter((unit) => unit.lab === lab).flatMap(({ files }) => files))
    .filter((paths) => paths.every((path) => state.files[path] === data.skeletons[path]))
    .flat();
  const own = Object.entries(state.files).filter(([path]) => !omitted.includes(path));
  try {
    const { zipProject } = await import('./archive.ts');
    const project = (await (await fetch(ide.assets.project)).json()) as Files;
    const zip = await zipProject({ ...project, ...Object.fromEntries(own) }, data.skeletons);
    download(zip);
    ide.notify(
      `Your labs were exported as ${zip.name}. Its README says how to install and grade them.`,
    );
  } catch (error) {
    ide.notify(`The project could not be exported. ${(error as Error).message}`);
  }
}

/** Replaces the files for which a zip has written code, and keeps all others. */
export async function importProject(ide: Ide, zip: File): Promise<void> {
  if (rejectIfReceived(ide, 'imported')) return;
  try {
    const { data } = ide;
    const { unzipSources } = await import('./archive.ts');
    const { written, untouched } = await unzipSources(zip, data.skeletons);
    const names = Object.keys(written).join(', ');
    if (names === '')
      return ide.notify(`Nothing was imported, because ${zip.name} has only starter code.`);
    if (!ide.replaceFiles(written, 'import')) return;
    const { files } = ide.state;
    const kept = Object.keys(files).filter(
      (path) => !(path in written) && files[path] !== data.skeletons[path],
    );
    const keptText = (paths: string[], why: string): string =>
      paths.length === 0 ? '' : ` Kept your ${paths.join(', ')}, because the zip has ${why}.`;
    ide.notify(
      `Imported ${names}.` +
        keptText(
          kept.filter((path) => untouched.includes(path)),
          'only starter code there',
        ) +
        keptText(
          kept.filter((path) => !untouched.includes(path)),
          'no such file',
        ) +
        ' Your previous files are in the history.',
    );
  } catch (error) {
    ide.notify(`${zip.name} was not imported. ${(error as Error).message}`);
  }
}

/** Saves the run on a card with the files that it loads, and no others. */
export async function sendFailure(ide: Ide, run: ShownRun): Promise<void> {
  const { unit, part } = ide.state;
  const {
    inputs,
    report: { test },
  } = run;
  const { plan, result } = describedRun(run);
  const { reference } = inputs;
  const code = unit.id === EXERCISE ? { scenarioFile: EXERCISE_SCENARIO } : { reference };
  const files = await ide.runs.grader
    .call('filesOf', { ...inputs, plan })
    .catch((error: unknown) =>
      ide.notify(`The failure was not saved. ${(error as Error).message}`),
    );
  if (files === undefined) return;
  const failure: SentFailure = {
    format: 1,
    kind: 'failure',
    part: unit.parts.find(({ tests }) => tests.some(({ name }) => name === test))?.name ?? part,
    test,
    reason: result.reason ?? result.verdict,
    digest: result.digest,
    plan: { ...plan!, code },
    files,
  };
  const name = `${`${test}-seed-${result.seed}`.replaceAll(/\W+/g, '-')}.failure.json`;
  download(new File([JSON.stringify(failure, undefined, 1)], name, { type: 'application/json' }));
  ide.notify(
    `Saved ${name}, with this run and ${Object.keys(failure.files).join(', ')}. ` +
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
