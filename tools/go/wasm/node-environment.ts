import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { CodeRuntime } from '../../../framework/definitions/define/code-runtime.ts';
import { switchVariables } from '../build/log-switches.ts';
import { sourcesOf, type LabModule } from '../build/node-module.ts';

/** Names of variables whose values must not be copied into files that users share. */
const SECRET_NAME = /TOKEN|SECRET|PASSWORD|CREDENTIAL|KEY/i;

/**
 * Returns the environment variables that are set and that the module's sources read by name. Many
 * solutions print debug output if such a variable is set. No other variable reaches the program.
 */
export function passedVariables(module: LabModule): Readonly<Record<string, string>> {
  const variables: Record<string, string> = {};
  for (const source of sourcesOf(module)) {
    const text = readFileSync(path.join(module.root, source), 'utf8');
    for (const [, name = ''] of text.matchAll(/\b(?:Getenv|LookupEnv)\("(\w+)"\)/g)) {
      const value = process.env[name];
      if (value !== undefined) variables[name] = value;
    }
  }
  return { ...variables, ...switchVariables(module.logSwitches) };
}

/**
 * Describes the Go version and the passed variables for plans and sweep headers. A value that may
 * be a secret is replaced by a hash, which is enough to detect that it has changed.
 */
export function describeRuntime(module: LabModule, version: string): CodeRuntime {
  const entries = Object.entries(passedVariables(module)).map(([name, value]): [string, string] => {
    if (!SECRET_NAME.test(name)) return [name, value];
    return [name, `sha256:${createHash('sha256').update(value).digest('hex').slice(0, 8)}`];
  });
  return { version, variables: Object.fromEntries(entries) };
}
