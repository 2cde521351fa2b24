/**
 * The declaration of the console that every node has, for a project without the types of Node.js or
 * a browser. It has the same form as theirs, so it merges with them if the user adds them.
 */
export const CONSOLE_TYPES: string = `\
// Node code can print, but it reaches timers, files and the network only through its env.
interface Console {
  log(...values: unknown[]): void;
  info(...values: unknown[]): void;
  debug(...values: unknown[]): void;
  warn(...values: unknown[]): void;
  error(...values: unknown[]): void;
}

declare var console: Console;
`;
