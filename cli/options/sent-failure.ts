import { join } from 'node:path';
import { parseSentFailure } from '../../framework/definitions/files/sent-failure-file.ts';
import { shortHash } from '../../framework/loader/user-code/compile.ts';
import { OUTPUT } from '../../framework/report/store/node-output-folder.ts';
import { planText } from '../../framework/definitions/define/stored-values.ts';
import { writeFile } from '../../framework/common/node-write-file.ts';

/**
 * Writes a failure that was sent from the browser as a saved run, with its code in `code/`.
 * @returns the run's folder
 * @throws FileError
 */
export function unpackSentFailure(text: string, file: string): string {
  const { plan, digest, files } = parseSentFailure(text, file);
  const folder = join(OUTPUT, 'received', shortHash(text));
  const { reference, scenarioFile } = plan.code ?? {};
  const code =
    scenarioFile === undefined
      ? { impl: join(folder, 'code'), reference }
      : { scenarioFile: join(folder, 'code', scenarioFile) };
  const contents = [
    ['plan.json', planText({ ...plan, code })],
    ['result.json', JSON.stringify({ digest })],
    ...Object.entries(files).map(([path, source]) => [`code/${path}`, source] as const),
  ] as const;
  for (const [name, content] of contents) writeFile(join(folder, name), content);
  return folder;
}
