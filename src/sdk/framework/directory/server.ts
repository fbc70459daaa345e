// Connects to a directory's servers and binds as the Bind DN.
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { type Directory, type DirectoryServer, type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { BindOrder } from "./bind-order.ts";
import { fillFilter } from "./names.ts";
import { addressesOf, DIRECTORY_DEFAULTS, type DirectorySettings } from "./settings.ts";

const VERSIONS: Readonly<Record<string, "TLSv1.2" | "TLSv1.3">> = { tls12: "TLSv1.2", tls13: "TLSv1.3" };

/** A directory and the Bind DN passwords that may be valid, most likely first. */
export interface SearchedDirectory extends DirectorySettings {
  readonly bindPasswords: readonly string[];
  readonly bindOrder: BindOrder;
  /** Called when a bind has needed another password than the first. */
  readonly onOtherPassword?: (accepted: string) => void;
}

/** Uses the first reachable server. @throws EgressError */
export async function withSomeServer<T>(
  egress: Egress,
  config: DirectorySettings,
  work: (directory: Directory) => Promise<T>,
): Promise<T> {
  const failures: string[] = [];
  for (const url of addressesOf(config)) {
    try {
      return await egress.withDirectory(serverOf(url, config), work);
    } catch (error) {
      if (!(error instanceof EgressError) || error.failure !== "unreachable") throw error;
      failures.push(error.message);
    }
  }
  throw new EgressError("unreachable", failures.join("; "));
}

function serverOf(url: string, config: DirectorySettings): DirectoryServer {
  return {
    url,
    startTls: config.starttls,
    tls: {
      caPem: config.certificate,
      certificatePem: config.client_tls_cert,
      keyPem: config.client_tls_key,
      isUnverified: config.insecure_tls,
      minVersion: VERSIONS[config.tls_min_version] ?? "TLSv1.2",
      maxVersion: VERSIONS[config.tls_max_version] ?? "TLSv1.3",
    },
    connectTimeoutMs: timerMs(config.connection_timeout || DIRECTORY_DEFAULTS.connection_timeout),
    requestTimeoutMs: timerMs(config.request_timeout || DIRECTORY_DEFAULTS.request_timeout),
  };
}

function timerMs(seconds: number): number {
  return Math.min(seconds * 1000, MAX_TIMER_MS);
}

/** The `name@domain` of a Bind DN that is only an account's name. */
export function principalOf({ binddn, upndomain }: DirectorySettings): string | undefined {
  return upndomain !== "" && /^[^=@\\]+$/.test(binddn) ? `${binddn}@${upndomain}` : undefined;
}

/** Some servers accept a short name as it is, and `upndomain` may be that of the users only. */
export async function bindWith(
  directory: Directory,
  config: DirectorySettings,
  password: string,
): Promise<boolean> {
  if (await directory.bind(config.binddn, password)) return true;
  const principal = principalOf(config);
  return principal !== undefined && directory.bind(principal, password);
}

/** @throws UnusableAccount */
export async function bindAccount(directory: Directory, config: SearchedDirectory): Promise<void> {
  const { bindPasswords, bindOrder, onOtherPassword } = config;
  const accepted = await bindOrder
    .find(bindPasswords, (password) => bindWith(directory, config, password))
    .catch((error: unknown) => {
      throw isRejection(error) ? new UnusableAccount(error.message) : error;
    });
  if (accepted === undefined) throw new UnusableAccount("wrong name or password");
  if (accepted !== bindPasswords[0]) onOtherPassword?.(accepted);
}

export class UnusableAccount extends EgressError {
  constructor(reason: string) {
    super("unusable answer", `the directory rejected binddn and bindpass: ${reason}`);
  }
}

export function isRejection(error: unknown): error is EgressError {
  return error instanceof EgressError && error.failure === "refused";
}

/** The DNs below `userdn` with this userPrincipalName or, if one is given, this sAMAccountName. */
export async function findPrincipal(
  directory: Directory,
  { userdn, max_page_size: pageSize }: DirectorySettings,
  principal: string,
  accountName?: string,
): Promise<string[]> {
  const byPrincipal = "(userPrincipalName={{.Principal}})";
  const template = accountName === undefined ? byPrincipal : `(|${byPrincipal}(sAMAccountName={{.Name}}))`;
  const filter = fillFilter(template, { Principal: principal, Name: accountName ?? "" });
  const entries = await directory.search(userdn, { filter, attributes: ["1.1"], pageSize });
  return entries.map(({ dn }) => dn);
}
