/** Methods that modify an array, a map or a set. */
export const MUTATORS: string =
  'set|add|delete|clear|push|pop|shift|unshift|splice|fill|sort|reverse|copyWithin';

/**
 * Returns true if some code appears to assign to a variable, or to modify its content.
 * @param declaration the text of the variable's declaration, which does not count
 */
export function isChanged(name: string, code: string, declaration: string = ''): boolean {
  const own = name.replaceAll('$', '\\$');
  const path = String.raw`(?:\.[\w$]+|\[[^\]\n]*\])`;
  const assigned = String.raw`\s*(?:=(?![=>])|[-+*/%&|^]=|<<=|>>=|\*\*=|\?\?=|\|\|=|&&=|\+\+|--)`;
  const changes = [
    `${path}*${assigned}`,
    String.raw`(?<=(?:\+\+|--)\s*${own})\b`,
    String.raw`${path}*\.(?:${MUTATORS})\(`,
  ];
  // The search is many times faster if the pattern starts with the name.
  const change = new RegExp(String.raw`${own}(?<![.\w$]${own})(?:${changes.join('|')})`);
  return change.test(code.replace(declaration, ''));
}
