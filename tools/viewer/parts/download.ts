/** Lets the browser save a file. */
export function download(file: File): void {
  const link = { href: URL.createObjectURL(file), download: file.name };
  Object.assign(document.createElement('a'), link).click();
}
