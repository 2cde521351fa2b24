/**
 * Replaces every match of a pattern in a file's text.
 * @param {string} file the name for the error message
 * @param {string} text
 * @param {string | RegExp} pattern
 * @param {string} replacement
 * @throws Error if nothing matches, because the build would otherwise change without notice
 */
export function rewrite(file, text, pattern, replacement) {
  let matches = 0;
  const rewritten = text.replaceAll(pattern, () => {
    matches++;
    return replacement;
  });
  if (matches > 0) return rewritten;
  throw new Error(`${file} no longer matches ${String(pattern)}; update the pattern in cli/build/`);
}
