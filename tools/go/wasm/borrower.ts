import { declaredNames, extractDeclarations, packageOf } from '../build/declarations.ts';
import { functionsIn, maskCommentsAndLiterals } from '../build/source-text.ts';
import { dirname } from './posix-path.ts';

/**
 * Matches the compiler's error for an undefined name: the file, the package and the name. An error
 * in recorded code has no column.
 */
const UNDEFINED_NAME = /^(.+\.go):[\d:]+ undefined: (?:(\w+)\.)?(\w+)/gm;

/** Matches the error for an undefined member: the file, the package, the type and the member. */
const UNDEFINED_MEMBER =
  /^(.+\.go):[\d:]+ .*\(type \*?(?:(\w+|"[^"]*")\.)?(\w+) has no field or method (\w+)/gm;

/**
 * Matches the error for a type that lacks a method of an interface. Captures the file, the package,
 * the type and the method.
 */
const MISSING_METHOD =
  /^(.+\.go):[\d:]+ .* \*?(?:(\w+|"[^"]*")\.)?(\w+) does not implement .*missing method (\w+)/gm;

/** Matches the header of a method of Persister, up to its body, and captures the receiver. */
const PERSISTER_METHOD = /^func\s*\(\s*(\w+)\s+\*Persister\s*\)(?:[^{]|\{\s*\}(?=[^\n]*\{))*\{/gm;

/** A name that the compiler did not find. A method is written as `Type.Method`. */
interface MissingName {
  readonly name: string;
  /** The file that uses the name. */
  readonly user: string;
  /** The package name or quoted import path. Undefined if the name is not qualified. */
  readonly qualifier: string | undefined;
}

/**
 * Copies ("borrows") declarations from the course's test files into a student's build.
 *
 * Faultlab compiles a solution without the course's test files. However, solutions use constants
 * and helpers from those files, and so does the course's 2026 skeleton. Students also add methods
 * to `Persister`. The build therefore compiles, copies exactly the declarations that the compiler
 * reports as missing, and repeats until there is nothing more to copy.
 */
export class Borrower {
  private readonly testerFiles: ReadonlyMap<string, string>;
  /** The names of the declarations to copy, by the course's test file that declares them. */
  private readonly borrowed = new Map<string, Set<string>>();

  /** @param testerFiles the contents of the course's test files, by path from the module root */
  constructor(testerFiles: ReadonlyMap<string, string>) {
    this.testerFiles = testerFiles;
  }

  /**
   * Marks the names that the compiler reports as undefined for copying from the hidden test files.
   * Returns true if it has marked a name for the first time.
   */
  borrowMissing(errors: string): boolean {
    let hasNewName = false;
    for (const missing of missingNames(errors)) {
      for (const [file, source] of this.filesInPackageOf(missing)) {
        const names = this.borrowed.get(file) ?? new Set<string>();
        if (names.has(missing.name) || !declaredNames(source).includes(missing.name)) continue;
        this.borrowed.set(file, names.add(missing.name));
        hasNewName = true;
      }
    }
    return hasNewName;
  }

  /**
   * Returns new Go files that hold the declarations copied from the course's test files, by path
   * relative to the module root.
   */
  files(): [file: string, source: string][] {
    return [...this.borrowed].map(([file, names]) => [
      file.replace(/\.go$/, '_borrowed.go'),
      // Make each copied method of Persister write the Persister's fields to the simulated disk
      // when it returns. Unlock normally does that, but a student's method may not take the lock.
      extractDeclarations(this.testerFiles.get(file)!, names).replace(
        PERSISTER_METHOD,
        '$& defer $1.faultlabSync();',
      ),
    ]);
  }

  /**
   * Searches the compiler's errors for a missing struct field that one of the course's test files
   * declares. Unlike a function or a type, a single field cannot be copied into the build.
   */
  findIgnoredField(errors: string): { file: string; name: string } | undefined {
    for (const missing of missingNames(errors)) {
      const [type = '', member] = missing.name.split('.');
      if (member === undefined) continue;
      for (const [file, source] of this.filesInPackageOf(missing)) {
        const declared = extractDeclarations(source, new Set([type]));
        const isMethod = functionsIn(declared).some(({ name }) => name === member);
        const field = new RegExp(String.raw`\btype ${type} struct[^}]*\b${member}\b`);
        if (!isMethod && field.test(maskCommentsAndLiterals(declared))) {
          return { file, name: missing.name };
        }
      }
    }
    return undefined;
  }

  private filesInPackageOf({ user, qualifier }: MissingName): [string, string][] {
    return [...this.testerFiles].filter(([file, source]) => {
      const folder = dirname(file);
      if (qualifier === undefined) return folder === dirname(user.replaceAll('\\', '/'));
      return qualifier.endsWith(`/${folder}"`) || packageOf(source) === qualifier;
    });
  }
}

function missingNames(errors: string): MissingName[] {
  const names = [...errors.matchAll(UNDEFINED_NAME)];
  const members = [...errors.matchAll(UNDEFINED_MEMBER), ...errors.matchAll(MISSING_METHOD)];
  return [...names, ...members].map(([, user = '', qualifier, ...parts]) => {
    return { user, qualifier, name: parts.join('.') };
  });
}
