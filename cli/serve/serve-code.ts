/** Serves a page whose runs are computed by this process, with the user's code. */
import { basename, resolve } from 'node:path';
import {
  EDITS_PATH,
  REQUEST_PATH,
  type LocalRequest,
} from '../../framework/report/live/protocol.ts';
import { localPage } from '../../framework/report/page/node-html-page.ts';
import type { PlaygroundConfig } from '../../framework/report/page/playground-config.ts';
import { servePage, type Endpoints } from './serve-page.ts';
import { CodeRunner } from './code-runner.ts';
import type { Survey } from './play-worker.ts';
import type { PlayedCode } from './played-code.ts';

export interface CodePage {
  readonly title: string;
  readonly code: PlayedCode;
  /** The name of the system or scenario to open first. Default: the code's own system. */
  readonly wanted: string | undefined;
  /** Returns the part of the page's configuration that selects its first run. */
  readonly opening: (survey: Survey) => Pick<PlaygroundConfig, 'start' | 'recorded'>;
  /** The recorded run that the page shows first, if any. */
  readonly data?: Uint8Array | undefined;
}

/**
 * Serves the page until interrupted.
 * @throws WorkerError if the code cannot be loaded at the start
 */
export async function serveCode(
  { title, code, wanted, opening, data }: CodePage,
  interrupted: AbortSignal,
  isOpened: boolean,
): Promise<number> {
  const runner = new CodeRunner(code, interrupted);
  try {
    const survey = await runner.start(wanted);
    const page = (): string => {
      // A recorded run comes from the code as it was at the start.
      const local = {
        name: basename(resolve(runner.name)),
        version: data === undefined ? runner.version : 0,
      };
      return localPage(title, { systems: survey.systems, local, ...opening(survey) }, data);
    };
    const endpoints: Endpoints = {
      [EDITS_PATH]: (known, cancelled) => runner.versionAfter(Number(known), cancelled),
      async [REQUEST_PATH](request, cancelled) {
        const reply = await runner.handle(request as LocalRequest, cancelled);
        if (reply.kind !== 'run') return reply;
        return { ...reply, page: Buffer.from(reply.page).toString('base64') };
      },
    };
    return await servePage(page, interrupted, isOpened, endpoints);
  } finally {
    runner.close();
  }
}
