/** Types for picomatch, which ships none. */
declare module 'picomatch' {
  export default function picomatch(
    pattern: string | readonly string[],
    options?: { readonly dot?: boolean; readonly noextglob?: boolean },
  ): (path: string) => boolean;
}
