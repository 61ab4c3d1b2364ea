import { foldedName } from '../../api/accounts/accounts';

/** A user name for somebody with this name: "tom.berger" for "Tom Berger". */
export function userNameFor(fullName: string): string {
  return foldedName(fullName).replace(/[\s.]+/g, '.');
}

/** The wanted user name, or a similar one that nobody has. Capital letters make no difference. */
export function freeName(wanted: string, taken: string[]): string {
  const known = new Set(taken.map(foldedName));
  let name = wanted;
  for (let i = 2; known.has(foldedName(name)); i += 1) name = `${wanted}${i}`;
  return name;
}
