import { existsSync } from 'node:fs';

const USUAL_PATHS = [
  // The shell has no user interface of its own, and opens a page with a third less CPU time.
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/usr/bin/google-chrome-stable',
  '/snap/bin/chromium',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

/** Returns the path in FAULTLAB_CHROMIUM, or a usual location of Chromium, or else undefined. */
export function chromiumPath(): string | undefined {
  const configured = process.env['FAULTLAB_CHROMIUM'];
  if (configured !== undefined && configured !== '') return configured;
  return USUAL_PATHS.find((file) => existsSync(file));
}

/** Chromium's arguments. Test machines often do not support its sandbox. */
export const CHROMIUM_ARGS: readonly string[] = ['--no-sandbox', '--force-color-profile=srgb'];
