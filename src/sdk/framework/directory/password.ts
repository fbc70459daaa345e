// Changes LDAP passwords according to the directory's schema.
import { utf8 } from "#lib/base/bytes.ts";
import type { LoginOutcome } from "#sdk/logical/effects/credential-kind.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Directory, type Egress, EgressError } from "#sdk/logical/egress.ts";
import { bindWith, findPrincipal, isRejection, principalOf, withSomeServer } from "./server.ts";
import { DIRECTORY_DEFAULTS, type DirectorySettings } from "./settings.ts";

interface PasswordChange {
  /** One of them is valid, most likely the first. */
  readonly passwords: readonly string[];
  readonly next: string;
  readonly timeMs: number;
}

export interface PasswordSchema {
  readonly schema: string;
  /** RACF stores pass phrases and passwords in different attributes. */
  readonly isPhrase?: boolean;
}

/**
 * @returns the outcome of a login with the new password
 * @throws EgressError, "refused" if the directory rejected it and nothing changed
 * @throws RejectedCallError "half done" if the old password still works
 */
export function changeBindPassword(
  egress: Egress,
  config: DirectorySettings & PasswordSchema,
  { passwords, next, timeMs }: PasswordChange,
): Promise<LoginOutcome> {
  const settings = withinTime({ ...config, url: config.rotation_url || config.url }, timeMs);
  return withSomeServer(egress, settings, async (directory) => {
    const inForce = await firstAccepted(directory, config, passwords);
    if (inForce === undefined) throw new EgressError("refused", "the directory rejected binddn and bindpass");
    if (inForce === next) return "accepted";
    const name = await nameOfAccount(directory, config);
    await setPassword(directory, name, next, config).catch((error: unknown) => {
      if (config.schema !== "ad" || !isRejection(error)) throw error;
      return changeOwnPassword(directory, name, { inForce, next }, error);
    });
    const bind = (password: string) => outcomeOf(bindWith(directory, config, password));
    const outcome = await bind(next);
    // Active Directory honors the old password for a while.
    if (outcome !== "accepted" || config.schema === "ad") return outcome;
    if ((await bind(inForce)) === "accepted") throw new RejectedCallError("half done", OLD_PASSWORD_WORKS);
    // Resets the directory's count of failed logins.
    await bind(next);
    return outcome;
  });
}

const OLD_PASSWORD_WORKS =
  "the directory accepted the new password, but the old one still works. If binddn is OpenLDAP's rootdn, remove its rootpw or configure an ordinary account. For Active Directory, set schema=ad. Coffer keeps both passwords and will retry";

/** An ordinary Active Directory account may not reset its password, but may change it with the old one. */
async function changeOwnPassword(
  directory: Directory,
  name: string,
  { inForce, next }: { readonly inForce: string; readonly next: string },
  ofReset: EgressError,
): Promise<void> {
  const step = (operation: "delete" | "add", password: string) =>
    ({ operation, attribute: "unicodePwd", values: [Buffer.from(`"${password}"`, "utf16le")] }) as const;
  const steps = [step("delete", inForce), step("add", next)];
  const outcome = await directory.change({ kind: "modify", name, steps }).catch((error: unknown) => {
    if (!isRejection(error)) throw error;
    throw new EgressError("refused", `${ofReset.message}; with the old password: ${error.message}`);
  });
  if (outcome !== "done") throw ofReset;
}

/** Uses the connection of the change, since another may lead to a replica. Never rejects. */
export function bindAfterChange(directory: Directory, name: string, password: string): Promise<LoginOutcome> {
  return outcomeOf(directory.bind(name, password));
}

function outcomeOf(bind: Promise<boolean>): Promise<LoginOutcome> {
  return bind.then(
    (isIn) => (isIn ? "accepted" : "rejected"),
    () => "failed",
  );
}

/** Limits the LDAP timeouts to the external call's deadline. */
export function withinTime<S extends DirectorySettings>(config: S, timeMs: number): S {
  const most = config.request_timeout || DIRECTORY_DEFAULTS.request_timeout;
  const seconds = Math.max(1, Math.min(most, Math.floor(timeMs / 1000)));
  return { ...config, request_timeout: seconds };
}

/** @throws EgressError, "refused" if the directory rejected it and nothing changed */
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
    // Otherwise the user would have to change the password immediately.
    replaced("racfAttributes", "noexpired"),
  ];
  const outcome = await directory.change({ kind: "modify", name, steps });
  if (outcome !== "done") throw new EgressError("refused", `the directory has no entry ${name}`);
}

/** Binds with each password until one is accepted. */
async function firstAccepted(
  directory: Directory,
  config: DirectorySettings,
  passwords: readonly string[],
): Promise<string | undefined> {
  for (const password of passwords) if (await bindWith(directory, config, password)) return password;
  return undefined;
}

/** Active Directory accepts `name@domain` for a bind, but needs a DN for a change. */
async function nameOfAccount(directory: Directory, config: DirectorySettings): Promise<string> {
  const { binddn, userdn } = config;
  if (binddn.includes("=")) return binddn;
  const [found = ""] = await findPrincipal(directory, config, principalOf(config) ?? binddn);
  if (found !== "") return found;
  throw new EgressError(
    "refused",
    `binddn is not a distinguished name, and no entry under ${userdn} matches it`,
  );
}
