// Reads the dependencies of templates from Vault. Detects the version of the kv engine automatically.

import { posix } from "node:path";
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { allPages, limitWarningsIn } from "#lib/base/list-pages.ts";
import { kindOf404 } from "#lib/base/not-found.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { INVALID_TOKEN } from "#lib/base/permission-denied.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { isTemporary } from "#lib/base/temporary-status.ts";
import { compareTexts } from "../values/order.ts";
import type { Dict } from "../values/value.ts";
import {
  nameOfDependency,
  type VaultDependency,
  type VaultResponse,
  type VaultSecret,
} from "./dependency.ts";
import { dictAt, member, parseBody, secretOfBody, textAt, textsAt } from "./response.ts";

export interface VaultRequest {
  method: "GET" | "PUT";
  /** Below `/v1/`, escaped for a URL, with the query. */
  path: string;
  body?: Uint8Array;
}
interface Received {
  status: number;
  body: Uint8Array;
  /** As in `VaultSecret`. */
  ageMs?: number | undefined;
}
/** Sends a request with the agent's token and namespace. */
export type SendToVault = (request: VaultRequest) => Promise<Received>;

/** A request failed or returned no secret. */
export class VaultFetchError extends Error {
  /** HTTP status; also 404 for deleted secrets. */
  readonly status: number;
  /** The server's reasons. Empty for other responses, such as a load balancer's page. */
  readonly errors: readonly string[];
  /** A 404 that is not from the server. */
  readonly isMisrouted: boolean;

  constructor(message: string, status: number, errors: readonly string[] = [], isMisrouted = false) {
    super(message);
    this.name = "VaultFetchError";
    this.status = status;
    this.errors = errors;
    this.isMisrouted = isMisrouted;
  }
}

interface Mount {
  /** With a trailing slash; empty if unknown. */
  path: string;
  type: string;
  isStatic: boolean;
  isKv2: boolean;
  /** It must be looked up again, but is better than a guess if that fails. */
  isStale?: boolean;
}

const UNKNOWN: Mount = { path: "", type: "", isStatic: false, isKv2: false };
/** Far more mounts than templates use in practice. */
const MAX_MOUNTS = 1000;
/** Other mounts can respond with any JSON, such as `sys/health` or a JWKS. */
const ENVELOPED_TYPES = new Set(
  "kv generic pki database ssh transit totp aws azure gcp ldap kubernetes consul nomad rabbitmq".split(" "),
);
const MISROUTED = "the response is not from the server; check the address and any load balancer";

export class VaultFetcher {
  readonly #send: SendToVault;
  readonly #mounts = new BoundedCache<string, Mount>(MAX_MOUNTS);
  /** Lookups in progress, by the first segment of their paths. */
  readonly #lookups = new Map<string, Promise<undefined>>();

  /** @param previous the fetcher of the previous token */
  constructor(send: SendToVault, previous?: VaultFetcher) {
    this.#send = send;
    for (const [path, mount] of previous ? previous.#mounts : [])
      this.#mounts.set(path, { ...mount, isStale: true });
  }

  /** @throws VaultFetchError that names the dependency */
  async fetch(dependency: VaultDependency): Promise<VaultResponse> {
    switch (dependency.kind) {
      case "read":
        return this.#read(dependency);
      case "write":
        return this.#write(dependency);
      case "list":
        return this.#list(dependency);
      case "certificate":
        return this.#certificate(dependency);
    }
  }

  async #read(dependency: VaultDependency & { kind: "read" }): Promise<VaultResponse> {
    const { path: mount, isKv2, isStatic } = await this.#mountOf(dependency.path);
    const path = isKv2 ? secretPath(dependency.path, mount) : dependency.path;
    const found = await this.#request(dependency, { method: "GET", path: escaped(path, dependency.query) });
    if (!found && isStatic && (await this.#hasOtherVersion(dependency.path, isKv2)))
      return this.#read(dependency);
    // If the mount has changed its version since the folder was listed, the next list decides.
    const isOutdated = !found && isStatic && (dependency.wasKv2 ?? isKv2) !== isKv2;
    const secret = found?.isDeleted ? undefined : found;
    if (secret || (dependency.mayBeAbsent && !isOutdated)) return { kind: "secret", secret, isKv2, isStatic };
    this.#markStale(dependency.path);
    throw new VaultFetchError(`${nameOfDependency(dependency)}: no secret exists at ${path}`, 404);
  }

  async #write(dependency: VaultDependency & { kind: "write" }): Promise<VaultResponse> {
    const { path: mount, isKv2 } = await this.#mountOf(dependency.path);
    const path = isKv2 ? secretPath(dependency.path, mount) : dependency.path;
    const body = jsonOf(isKv2 ? { data: dependency.data } : dependency.data);
    return {
      kind: "secret",
      secret: await this.#request(dependency, { method: "PUT", path: escaped(path), body }),
      isKv2: false,
    };
  }

  async #list(dependency: VaultDependency & { kind: "list" }): Promise<VaultResponse> {
    const { path: mount, isKv2 } = await this.#mountOf(dependency.path);
    const path = isKv2 ? listPath(dependency.path, mount) : dependency.path;
    const pages = await allPages((after) => {
      const query = after === undefined ? "list=true" : `list=true&after=${encodeURIComponent(after)}`;
      return this.#request(dependency, { method: "GET", path: escaped(path, query) });
    });
    const names = pages.flatMap(({ data }) => (data ? textsAt(data, "keys") : []));
    if (names.length === 0 && (await this.#hasOtherVersion(dependency.path, isKv2)))
      return this.#list(dependency);
    const folder = isKv2 ? folderPath(path, mount) : `${path}/`;
    const warnings = limitWarningsIn(pages.at(-1)?.warnings);
    // By bytes, as Go sorts.
    return {
      kind: "names",
      names: names.sort((a, b) => compareTexts(bytesOf(a), bytesOf(b))),
      folder,
      ...(isKv2 && { isKv2 }),
      ...(warnings.length > 0 && { warnings }),
    };
  }

  async #certificate(dependency: VaultDependency & { kind: "certificate" }): Promise<VaultResponse> {
    const secret = await this.#request(dependency, {
      method: "PUT",
      path: escaped(dependency.path),
      body: jsonOf(dependency.data),
    });
    const data = secret?.data;
    if (secret === undefined || data === undefined) {
      throw new VaultFetchError(
        `${nameOfDependency(dependency)}: no secret exists at ${dependency.path}`,
        404,
      );
    }
    return certificateResponse(secret, data);
  }

  /** @returns undefined if there is nothing at the path */
  async #request(
    dependency: VaultDependency,
    request: VaultRequest,
  ): Promise<(VaultSecret & { isDeleted?: true }) | undefined> {
    const { status, body, ageMs } = await this.#send(request);
    const parsed = body.length === 0 ? undefined : parseBody(body);
    if (status >= 200 && status < 300) {
      const reason = this.#gatewayReason(dependency, { status, body }, parsed);
      if (reason)
        throw new VaultFetchError(`${nameOfDependency(dependency)}: ${reason} (status ${status})`, status);
      return parsed && { ...secretOfBody(parsed), ...(ageMs && { ageMs }) };
    }
    const data = parsed && dictAt(parsed, "data");
    // After an upgrade to version 2, a policy may allow only the new paths.
    if (status === 403) this.#markStale(dependency.path);
    const kind = status === 404 ? kindOf404(body) : undefined;
    const isMountKnown = this.#knownMountOf(dependency.path) !== undefined;
    // As in Vault Agent, a template may list an optional mount. One that disappears must not empty its file.
    const isAbsent = kind === "absent" || (kind === "rejected" && !isMountKnown && isOptional(dependency));
    // After a failed mount lookup, a warning means that the path is for the wrong KV version.
    const isWrongPath = warningsIn(parsed).length > 0 && !isMountKnown;
    // A 404 is a valid response to a read, but for a write it means that nothing was written.
    const isEmptyRead = request.method === "GET" && !isWrongPath;
    if (!(isAbsent && (data !== undefined || isEmptyRead)))
      throw this.#failure(dependency, request, { status, body });
    // The status decides, because the server's clock may be ahead of this one.
    if (parsed && dependency.kind === "read" && isDeleted(data))
      return { ...secretOfBody(parsed), isDeleted: true };
    return parsed && data && secretOfBody(parsed);
  }

  /** Why a 2xx response looks like a gateway's own, which must not empty a file. */
  #gatewayReason({ kind, path }: VaultDependency, raw: Received, body: Dict | undefined): string | undefined {
    // Some reverse proxies respond with an empty 200 if no route matches.
    if (!body && (raw.body.length > 0 || raw.status === 200)) return "the response is not JSON";
    if (body && (dictAt(body, "data") || dictAt(body, "auth") || member(body, "lease_id") !== undefined))
      return undefined;
    const type = this.#knownMountOf(path)?.type ?? "";
    const mayBeBare = !ENVELOPED_TYPES.has(type) || path.includes("/acme/");
    const isExpected = kind === "read" ? mayBeBare : kind === "write" && (mayBeBare || body === undefined);
    return isExpected ? undefined : MISROUTED;
  }

  #failure(dependency: VaultDependency, request: VaultRequest, { status, body }: Received): VaultFetchError {
    const parsed = body.length === 0 ? undefined : parseBody(body);
    const errors = reasonsIn(parsed);
    const isMisrouted = status === 404 && kindOf404(body) === "misrouted";
    const reason = isMisrouted
      ? MISROUTED
      : [...errors, ...warningsIn(parsed)].join("; ") || "no reason given";
    const isDenied = status === 403 && !errors.some((error) => error.includes(INVALID_TOKEN));
    const remedy = isDenied ? this.#missingCapability(dependency, request) : "";
    const message = `${nameOfDependency(dependency)}: ${reason} (status ${status})${remedy}`;
    return new VaultFetchError(message, status, errors, isMisrouted);
  }

  /** The capability that the token's policies probably lack, for the error message. */
  #missingCapability({ path }: VaultDependency, request: VaultRequest): string {
    const [escapedPath = "", query = ""] = request.path.split("?");
    const requested = decodeURIComponent(escapedPath);
    if (this.#knownMountOf(path) === undefined)
      return `: no engine is mounted at ${requested}, or the token's policies do not allow any access to it`;
    const capability = request.method === "PUT" ? "update" : query.startsWith("list=true") ? "list" : "read";
    return `: the token's policies lack "${capability}" on ${requested}`;
  }

  async #mountOf(path: string): Promise<Mount> {
    const [first = ""] = path.split("/");
    // Secrets of one engine are requested concurrently: one lookup is enough for all of them.
    const earlier = this.#lookups.get(first);
    if (earlier) await earlier;
    const known = this.#knownMountOf(path);
    if (known && !known.isStale) return known;
    const lookup = this.#lookUp(path);
    const ended = lookup.then(
      () => undefined,
      () => undefined,
    );
    this.#lookups.set(first, ended);
    try {
      return await lookup;
    } finally {
      if (this.#lookups.get(first) === ended) this.#lookups.delete(first);
    }
  }

  /** After a mount was upgraded or recreated, the paths of its former version look empty. */
  async #hasOtherVersion(path: string, wasKv2: boolean): Promise<boolean> {
    await this.#lookUp(path);
    return (this.#knownMountOf(path)?.isKv2 ?? wasKv2) !== wasKv2;
  }

  #markStale(path: string): void {
    const known = this.#knownMountOf(path);
    if (known) this.#mounts.set(known.path, { ...known, isStale: true });
  }

  #knownMountOf(path: string): Mount | undefined {
    for (const [prefix, mount] of this.#mounts) if (`${path}/`.startsWith(prefix)) return mount;
    return undefined;
  }

  async #lookUp(path: string): Promise<Mount> {
    const { status, body } = await this.#send({
      method: "GET",
      path: `sys/internal/ui/mounts/${escaped(path)}`,
    });
    // Guessing version 1 would render the folders of a version 2 mount as empty.
    if (isTemporary(status)) {
      const errors = reasonsIn(body.length === 0 ? undefined : parseBody(body));
      const reason = `${errors.join("; ") || "no reason given"} (status ${status})`;
      throw new VaultFetchError(`cannot look up the mount of ${path}: ${reason}`, status, errors);
    }
    const response = status === 200 ? parseBody(body) : undefined;
    const data = response && dictAt(response, "data");
    const known = this.#knownMountOf(path);
    if (data === undefined && status < 300)
      throw new VaultFetchError(
        `cannot look up the mount of ${path}: ${MISROUTED} (status ${status})`,
        status,
      );
    if (data === undefined) return known ?? UNKNOWN;
    if (known) this.#mounts.delete(known.path);
    const options = dictAt(data, "options");
    const isKv2 =
      member(data, "type") === "kv" && options !== undefined && textAt(options, "version") === "2";
    const isStatic = ["kv", "generic"].includes(textAt(data, "type"));
    const mount = { path: textAt(data, "path"), type: textAt(data, "type"), isStatic, isKv2 };
    if (mount.path !== "") this.#mounts.set(mount.path, mount);
    return mount;
  }
}

function reasonsIn(body: Dict | undefined): string[] {
  return body ? textsAt(body, "errors").map(onOneLine) : [];
}

/** @param data of a 404 response. A destroyed version may have a deletion time that has not come yet. */
function isDeleted(data: Dict | undefined): boolean {
  const metadata = data && dictAt(data, "metadata");
  const time = metadata ? textAt(metadata, "deletion_time") : "";
  return metadata && member(metadata, "destroyed") === true ? Date.parse(time) < Date.now() : time !== "";
}

const isOptional = (dependency: VaultDependency): boolean =>
  dependency.kind === "list" || (dependency.kind === "read" && dependency.mayBeAbsent === true);

const warningsIn = (body: Dict | undefined): string[] => (body ? textsAt(body, "warnings") : []);

/** Vault formats errors as `1 error occurred:` and a line for each. */
function onOneLine(error: string): string {
  const [, list = error] = /^\d+ errors? occurred:\s*\* (.*)$/s.exec(error) ?? [];
  return list.trim().replace(/\s*\n\s*(?:\* )?/g, "; ");
}

const jsonOf = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const bytesOf = (text: string): string => Buffer.from(text).toString("latin1");

/** @param data that of the secret */
export function certificateResponse(secret: VaultSecret, data: Dict): VaultResponse {
  const chain = [...textsAt(data, "ca_chain"), textAt(data, "issuing_ca")]
    .filter((text) => text !== "")
    .map(withLineEnd);
  return {
    kind: "certificate",
    certificate: withLineEnd(firstCertificateOf(textAt(data, "certificate"))),
    privateKey: withLineEnd(textAt(data, "private_key")),
    caChain: [...new Set(chain)],
    secret,
  };
}

/** With `format=pem_bundle`, the field also contains the private key and the chain. */
function firstCertificateOf(text: string): string {
  const block = pemBlocks(text).find(({ label }) => label === "CERTIFICATE");
  return block === undefined ? text : pemOf(block.label, block.der);
}

const withLineEnd = (pem: string): string => (pem === "" || pem.endsWith("\n") ? pem : `${pem}\n`);

function escaped(path: string, query = ""): string {
  return encodedPath(path) + (query && `?${query}`);
}

// Version 2 of the kv engine has secrets below `data/` and their names below `metadata/`. A path that already
// contains such a segment is not changed.
const OWN_PARTS = ["data/", "metadata/", "subkeys/"];

/** @param mount with a slash at its end */
function secretPath(path: string, mount: string): string {
  if (`${path}/` === mount) return posix.join(mount, "data");
  const rest = path.startsWith(mount) ? path.slice(mount.length) : path;
  return OWN_PARTS.some((part) => rest.startsWith(part)) ? path : posix.join(mount, "data", rest);
}

function listPath(path: string, mount: string): string {
  const metadata = posix.join(mount, "metadata");
  if (path === metadata || path.startsWith(`${metadata}/`)) return path;
  return posix.join(metadata, path.slice(mount.length));
}

/** The path for reading the entries of a listed folder, with a trailing slash. */
function folderPath(listed: string, mount: string): string {
  return `${posix.join(mount, "data", listed.slice(posix.join(mount, "metadata").length))}/`.replace(
    /\/+$/,
    "/",
  );
}
