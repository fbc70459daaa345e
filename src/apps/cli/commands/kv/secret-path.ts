// Finds the mount of a secret, its engine's version, and the API paths that follow from both.
import { type FlagSet, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, textOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { cleanPath } from "../../input/paths.ts";

export const mountFlag = {
  mount: textFlag(
    "Path of the engine. The argument is then the secret's path within the engine. Without this flag, the argument starts with the engine's path.",
  ),
};

/** The first segment of a path within a version 2 engine. */
type Endpoint = "data" | "metadata" | "delete" | "undelete" | "destroy";

export interface SecretPath {
  /** "" if the server does not report it. */
  readonly mountType: string;
  /** KV version 2. */
  readonly isVersioned: boolean;
  /** The path within a version 2 engine. */
  readonly name: string;
  /** The namespaces that the path starts with, or "". */
  readonly namespacePrefix: string;
  /** The same path for all endpoints in a version 1 engine. */
  apiPath(endpoint: Endpoint): string;
}

/**
 * @param mount of -mount; without it `path` begins with the mount's path
 * @throws CliError when the token may not see the mount
 */
export async function findSecret(
  call: Call<FlagSet>,
  path: string,
  mount: string | undefined,
): Promise<SecretPath> {
  const secret = cleanPath(path);
  const start = mount === undefined ? secret : cleanPath(mount);
  const { mountPath, mountType, isVersioned, namespacePrefix } = await findMount(call, start);
  const whole = mount === undefined || secret === "" ? start : `${start}/${secret}`;
  const [engine, name] = splitAtMount(whole, mountPath);
  return {
    mountType,
    isVersioned,
    name,
    namespacePrefix,
    apiPath: (endpoint) => (isVersioned ? `${engine}/${endpoint}${name && `/${name}`}` : whole),
  };
}

/** @param what begins the message @throws CliError in a version 1 engine */
export function requireVersions(secret: SecretPath, what: string): void {
  if (!secret.isVersioned) throw new CliError(`${what} not supported on KV Version 1`);
}

interface FoundMount {
  readonly mountPath: string;
  readonly mountType: string;
  readonly namespacePrefix: string;
  readonly isVersioned: boolean;
}

async function findMount(call: Call<FlagSet>, path: string): Promise<FoundMount> {
  const client = await call.preflightClient();
  const reading = client.read(`sys/internal/ui/mounts/${path}`).catch((error: unknown) => {
    // Servers without this endpoint have version 1 engines only.
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  });
  const data = (await call.attempt("", reading))?.data;
  const options = data?.options;
  return {
    mountPath: textOf(data?.path),
    mountType: textOf(data?.type),
    namespacePrefix: textOf(data?.namespace_prefix),
    isVersioned: isJsonObject(options) && options.version === "2",
  };
}

function splitAtMount(path: string, mountPath: string): [mount: string, rest: string] {
  const mount = cleanPath(mountPath);
  if (path === mount) return [mount, ""];
  // The mount's path may start with the namespace, which the given path does not contain.
  for (let tail = mount; tail !== ""; tail = tail.includes("/") ? tail.slice(tail.indexOf("/") + 1) : "") {
    if (path.startsWith(`${tail}/`)) return [tail, path.slice(tail.length + 1)];
  }
  return [mount, path];
}
