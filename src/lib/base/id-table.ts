export interface OwnerNames {
  /** Names or numbers; empty for none. */
  readonly user: string;
  readonly group: string;
}

/**
 * Resolves a user and a group to numeric IDs; an empty name gives `undefined`.
 * @param readFile called only for a name, to read lines of `name:password:number:…`
 * @throws Error for an unknown name
 */
export function ownerIds(
  { user, group }: OwnerNames,
  readFile: (path: string) => string,
): { readonly uid: number | undefined; readonly gid: number | undefined } {
  return {
    uid: idIn(() => readFile("/etc/passwd"), user),
    gid: idIn(() => readFile("/etc/group"), group),
  };
}

function idIn(readTable: () => string, name: string): number | undefined {
  if (name === "") return undefined;
  if (/^\d+$/.test(name)) return Number(name);
  const line = readTable()
    .split("\n")
    .find((entry) => entry.startsWith(`${name}:`));
  const id = line?.split(":")[2];
  if (id === undefined) throw new Error(`there is no user or group ${name} on this machine`);
  return Number(id);
}
