// Parses the driver's mount request: SecretProviderClass parameters and pod information
// (https://developer.hashicorp.com/vault/docs/platform/k8s/csi/configurations).
import { parse } from "yaml";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { authMountOf } from "#lib/base/slashes.ts";
import type { Json, JsonObject } from "#lib/client/json-text.ts";
import type { SecretQuestion } from "#lib/client/secret-cache.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { withSharedRequests } from "./shared-requests.ts";

interface PodFacts {
  readonly name: string;
  readonly uid: string;
  readonly namespace: string;
  readonly account: string;
}

type SecretEncoding = "utf-8" | "base64" | "hex";

export interface WantedFile {
  /** Relative to the volume. */
  readonly path: string;
  readonly question: SecretQuestion;
  /** A field of the secret; empty for the whole response as JSON. */
  readonly field: string;
  readonly encoding: SecretEncoding;
  readonly mode: number;
}

interface DriverToken {
  readonly jwt: string;
  readonly endsAtMs: number;
}

export interface MountRequest {
  readonly pod: PodFacts;
  readonly role: string;
  /** Unset values default to the provider's. */
  readonly address: string | undefined;
  readonly namespace: string | undefined;
  readonly authMount: string | undefined;
  readonly tls: TlsSettings | undefined;
  readonly audience: string;
  /** The token that Kubernetes issued for this audience; `undefined` if the driver requests none. */
  readonly token: DriverToken | undefined;
  readonly files: readonly WantedFile[];
}

/** The message names the parameter to change. */
export class UnfitRequest extends Error {}

const STANDARD_AUDIENCE = "vault";
const MAX_MODE = 0o777;

/** @param attributes JSON. @param permission JSON: the default file mode. @throws UnfitRequest */
export function readMountRequest(attributes: string, permission: string): MountRequest {
  const given = textsIn(attributes);
  const text = (name: string): string | undefined => given[name] || undefined;
  const role = text("roleName");
  if (role === undefined) throw new UnfitRequest("missing 'roleName' in SecretProviderClass definition");
  const [kubernetesMount, authMount] = [text("vaultKubernetesMountPath"), text("vaultAuthMountPath")];
  if (kubernetesMount && authMount)
    throw new UnfitRequest("cannot set both vaultKubernetesMountPath and vaultAuthMountPath");
  const mount = kubernetesMount ?? authMount;
  const audience = text("audience") ?? "";
  return {
    pod: {
      name: text("csi.storage.k8s.io/pod.name") ?? "",
      uid: text("csi.storage.k8s.io/pod.uid") ?? "",
      namespace: text("csi.storage.k8s.io/pod.namespace") ?? "",
      account: text("csi.storage.k8s.io/serviceAccount.name") ?? "",
    },
    role,
    address: text("vaultAddress"),
    namespace: text("vaultNamespace"),
    authMount: mount === undefined ? undefined : authMountOf(mount),
    tls: tlsIn(text),
    audience,
    token: tokenFor(audience || STANDARD_AUDIENCE, text("csi.storage.k8s.io/serviceAccount.tokens")),
    files: filesIn(text("objects") ?? "", modeOf(permission, "permission")),
  };
}

function textsIn(attributes: string): Readonly<Record<string, string>> {
  const value = jsonOf(attributes);
  const isRecord = typeof value === "object" && value !== null && !Array.isArray(value);
  if (isRecord && Object.values(value).every((one) => typeof one === "string"))
    return value as Record<string, string>;
  throw new UnfitRequest("the driver's attributes are not a JSON object of strings");
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function tlsIn(text: (name: string) => string | undefined): TlsSettings | undefined {
  const skip = text("vaultSkipTLSVerify");
  const skipVerify = skip === undefined ? undefined : parseBoolean(skip);
  if (skip !== undefined && skipVerify === undefined)
    throw new UnfitRequest(`vaultSkipTLSVerify is "${skip}": use "true" or "false"`);
  const settings = {
    caFile: text("vaultCACertPath"),
    caDirectory: text("vaultCADirectory"),
    serverName: text("vaultTLSServerName"),
    certificateFile: text("vaultTLSClientCertPath"),
    keyFile: text("vaultTLSClientKeyPath"),
    skipVerify,
  };
  return Object.values(settings).some((value) => value !== undefined) ? settings : undefined;
}

interface SentToken {
  readonly token?: unknown;
  readonly expirationTimestamp?: unknown;
}

/** The driver sends the tokens as a JSON string, keyed by audience. */
function tokenFor(audience: string, tokens: string | undefined): DriverToken | undefined {
  if (tokens === undefined) return undefined;
  const byAudience = jsonOf(tokens) as Readonly<Record<string, SentToken | undefined>> | undefined;
  if (typeof byAudience !== "object" || byAudience === null)
    throw new UnfitRequest("the tokens of the service account are not valid JSON");
  const { token, expirationTimestamp } = (Object.hasOwn(byAudience, audience) && byAudience[audience]) || {};
  if (typeof token !== "string") return undefined;
  return { jwt: token, endsAtMs: Date.parse(String(expirationTimestamp)) || Number.POSITIVE_INFINITY };
}

function filesIn(objects: string, standardMode: number): WantedFile[] {
  let list: unknown;
  try {
    // Every value stays a string: 0600 is a mode, and `yes` may be a name.
    list = parse(objects, { schema: "failsafe", maxAliasCount: 100 });
  } catch (error) {
    throw new UnfitRequest(`objects is not valid YAML: ${(error as Error).message.split("\n")[0]}`);
  }
  if (!Array.isArray(list) || list.length === 0)
    throw new UnfitRequest(
      "no secrets configured: objects must be a YAML list with objectName and secretPath",
    );
  const files = list.map((entry, at) => fileOf(entry, `objects[${at}]`, standardMode));
  const paths = files.map(({ path }) => path);
  const doubled = new Set(paths.filter((path, at) => paths.indexOf(path) !== at));
  if (doubled.size > 0)
    throw new UnfitRequest(`each objectName must be unique; these occur twice: ${[...doubled].join(", ")}`);
  return withSharedRequests(files);
}

function fileOf(value: unknown, place: string, standardMode: number): WantedFile {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new UnfitRequest(`${place} must have objectName and secretPath`);
  const entry = value as Readonly<Record<string, unknown>>;
  const text = (name: string): string => {
    const found = entry[name] ?? "";
    if (typeof found === "string") return found;
    throw new UnfitRequest(`${place}.${name} must be a string`);
  };
  const path = text("objectName");
  if (path === "" || path.startsWith("/") || path.split("/").some((part) => part.startsWith("..")))
    throw new UnfitRequest(`${place}.objectName must be a relative file path, not "${path}"`);
  const encoding = text("encoding").toLowerCase() || "utf-8";
  if (encoding !== "utf-8" && encoding !== "base64" && encoding !== "hex")
    throw new UnfitRequest(`${place}.encoding is "${encoding}": use utf-8, base64 or hex`);
  const mode = text("filePermission");
  return {
    path,
    question: questionOf(text("secretPath"), text("method"), { value: entry.secretArgs, place }),
    field: text("secretKey"),
    encoding,
    mode: mode === "" ? standardMode : modeOf(mode, `${place}.filePermission`),
  };
}

function questionOf(
  secretPath: string,
  givenMethod: string,
  { value, place }: { value: unknown; place: string },
): SecretQuestion {
  const [path = "", query = ""] = secretPath.split(/\?(.*)/s);
  if (path === "") throw new UnfitRequest(`${place}.secretPath is missing`);
  const method = givenMethod.toUpperCase() || "GET";
  if (method !== "GET" && method !== "POST" && method !== "PUT")
    throw new UnfitRequest(`${place}.method is "${givenMethod}": use GET, POST or PUT`);
  const isAbsent = value === undefined || value === null || value === "";
  if (!isAbsent && (typeof value !== "object" || Array.isArray(value)))
    throw new UnfitRequest(`${place}.secretArgs must be a map`);
  const data = isAbsent ? undefined : (value as JsonObject as { readonly [name: string]: Json });
  return { method, path: path.replace(/^\/?(v1\/)?/, ""), query: [...new URLSearchParams(query)], data };
}

/** As YAML and Go write it: 0600 and 0o600 are octal, 384 is not. */
function modeOf(text: string, field: string): number {
  const [, octal, decimal] = /^(?:0o?([0-7]+)|(\d+))$/.exec(text.trim()) ?? [];
  const mode = octal === undefined ? Number(decimal) : Number.parseInt(octal, 8);
  if (mode >= 0 && mode <= MAX_MODE) return mode;
  throw new UnfitRequest(`${field} is "${text}": use an octal mode such as 0600`);
}
