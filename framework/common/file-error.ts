/** Thrown if a file cannot be read, written or parsed. The message starts with the file's name. */
export class FileError extends Error {
  constructor(file: string, problem: string, options?: ErrorOptions) {
    super(`${file}: ${problem}`, options);
    this.name = 'FileError';
  }
}
