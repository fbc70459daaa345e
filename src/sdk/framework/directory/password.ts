// Changes of passwords, in the way of the directory.
import { utf8 } from "#lib/base/bytes.ts";
import { type Directory, type Egress, EgressError } from "#sdk/logical/egress.ts";
import { nameOfPrincipal, withSomeServer } from "./server.ts";
import { DIRECTORY_DEFAULTS, type DirectorySettings } from "./settings.ts";

interface PasswordChange {
  /** One of them is in force, the first one most likely. */
  readonly passwords: readonly string[];
  readonly next: string;
  readonly timeMs: number;
}

/** How a directory keeps passwords. */
export interface PasswordSchema {
  readonly schema: string;
  /** Of RACF: a pass phrase has another attribute than a password. */
  readonly isPhrase?: boolean;
}

/** Of `binddn` itself. @throws EgressError, "refused" when the directory says no: nothing has changed */
export function changeBindPassword(
  egress: Egress,
  config: DirectorySettings & PasswordSchema,
  { passwords, next, timeMs }: PasswordChange,
): Promise<void> {
  const settings = withinTime({ ...config, url: config.rotation_url || config.url }, timeMs);
  return withSomeServer(egress, settings, async (directory) => {
    const inForce = await firstAccepted(directory, config.binddn, passwords);
    if (inForce === undefined) throw new EgressError("refused", "the directory rejected binddn and bindpass");
    if (inForce === next) return;
    await setPassword(directory, await nameOfAccount(directory, config), next, config);
  });
}

/** The directory is not waited for longer than an act may take. */
export function withinTime<S extends DirectorySettings>(config: S, timeMs: number): S {
  const most = config.request_timeout || DIRECTORY_DEFAULTS.request_timeout;
  const seconds = Math.max(1, Math.min(most, Math.floor(timeMs / 1000)));
  return { ...config, request_timeout: seconds };
}

/** @throws EgressError, "refused" when the directory says no and nothing has changed */
export async function setPassword(
  directory: Directory,
  name: string,
  next: string,
  { schema, isPhrase = false }: PasswordSchema,
): Promise<void> {
  if (schema !== "racf") {
    await directory.changePassword(name, next, schema === "ad" ? "unicodePwd" : "userPassword");
    return;
  }
  const replaced = (attribute: string, value: string) =>
    ({ operation: "replace", attribute, values: [utf8(value)] }) as const;
  const steps = [
    replaced(isPhrase ? "racfPassPhrase" : "racfPassword", next),
    // Otherwise its user would have to choose another at once.
    replaced("racfAttributes", "noexpired"),
  ];
  const outcome = await directory.change({ kind: "modify", name, steps });
  if (outcome !== "done") throw new EgressError("refused", `the directory has no entry ${name}`);
}

/** Binds with it. */
async function firstAccepted(
  directory: Directory,
  name: string,
  passwords: readonly string[],
): Promise<string | undefined> {
  for (const password of passwords) if (await directory.bind(name, password)) return password;
  return undefined;
}

/** Active Directory also takes `name@domain` at a bind, but changes only what a distinguished name names. */
async function nameOfAccount(directory: Directory, config: DirectorySettings): Promise<string> {
  const { binddn, userdn } = config;
  if (binddn.includes("=")) return binddn;
  const found = await nameOfPrincipal(directory, config, binddn);
  if (found !== "") return found;
  throw new EgressError(
    "refused",
    `binddn is not a distinguished name, and no entry under ${userdn} matches it`,
  );
}
