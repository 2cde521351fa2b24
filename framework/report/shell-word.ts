import { visible } from './fold.ts';

/** Returns true if commands are printed for cmd.exe and PowerShell. A browser has no `process`. */
function isWindows(): boolean {
  return (globalThis as { process?: { platform: string } }).process?.platform === 'win32';
}

/** Appends a comment to a command, except on Windows, where cmd.exe would pass it as arguments. */
export function withComment(command: string, comment: string): string {
  return isWindows() ? command : `${command}  # ${comment}`;
}

/** Quotes a string as one shell argument, if it needs quoting. */
export function quoted(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (isWindows()) {
    // Backslashes are special only before a quote. A quote is doubled, because after \" cmd.exe
    // would treat characters such as > as operators.
    return `"${visible(word)
      .replaceAll(/\\+(?="|$)/g, '$&$&')
      .replaceAll('"', '""')}"`;
  }
  // Escape control characters inside $'...', so that printing them cannot affect the terminal.
  if (visible(word) !== word) return `$'${visible(word.replaceAll(/['\\]/g, '\\$&'))}'`;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
