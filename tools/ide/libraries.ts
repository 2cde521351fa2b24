/**
 * The declarations of the language that the course page checks against. They are those of a project
 * from `init`, but the page's TypeScript 6 has the parts of ES2026 under the name ESNext.
 */
export const LIBRARIES: string[] = [
  'lib.es2025.d.ts',
  ...['array', 'collection', 'disposable', 'error', 'temporal', 'typedarrays'].map(
    (part) => `lib.esnext.${part}.d.ts`,
  ),
];
