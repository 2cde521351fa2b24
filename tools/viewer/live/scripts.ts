import {
  SCRIPT_CALLBACK,
  scriptId,
  type PlaygroundConfig,
} from '../../../framework/report/page/playground-config.ts';
import { gunzipped } from '../load/gzip.ts';

/** The source code of each worker script that has been downloaded, by the script's name. */
const delivered = new Map<string, string>();

/**
 * Returns the source code of a worker script, from the page itself or from a file next to it.
 * @throws Error if the script is missing or damaged
 */
export async function loadScript(name: string, { scripts }: PlaygroundConfig): Promise<string> {
  const url = scripts?.[name];
  if (url !== undefined) return delivered.get(name) ?? (await download(name, url));
  const base64 = document.getElementById(scriptId(name))?.textContent ?? '';
  if (base64 === '') throw new Error(`this page is incomplete: it lacks the script ${name}`);
  return new TextDecoder().decode(await gunzipped(Uint8Array.fromBase64(base64)));
}

async function download(name: string, url: string): Promise<string> {
  Object.assign(globalThis, { [SCRIPT_CALLBACK]: delivered.set.bind(delivered) });
  await runScript(url);
  const code = delivered.get(name);
  if (code === undefined) throw new Error(`${url} is damaged; reload the page to try again`);
  return code;
}

/**
 * Runs a script file of the site. It uses a script element, because browsers do not let a page on
 * disk call `fetch`.
 * @throws Error if the file cannot be loaded
 */
export async function runScript(url: string): Promise<void> {
  const element = Object.assign(document.createElement('script'), { src: url });
  const isLoaded = await new Promise((resolve) => {
    element.addEventListener('load', () => resolve(true));
    element.addEventListener('error', () => resolve(false));
    document.head.append(element);
  });
  element.remove();
  if (!isLoaded) throw new Error(`${url} did not load; reload the page to try again`);
}
