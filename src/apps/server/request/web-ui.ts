// Serves the built web UI (src/apps/ui) under /ui/, sealed or not. The UI gets all its data from the API.
import { readdir, readFile } from "node:fs/promises";
import type { IncomingHttpHeaders } from "node:http";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { redirectTo } from "#http-api/vault-api.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { CrossOriginRules } from "#lib/http/cross-origin.ts";
import type { Exchange, ExchangeHandler, HttpResponse } from "#lib/http/exchange.ts";
import { rawPathOf } from "#lib/http/request-target.ts";

interface UiNodesOptions {
  /** Origins of the other nodes in this node's configuration. */
  readonly otherNodes: readonly string[];
  /** The members' self-reported API addresses; `undefined` while sealed and unable to verify them. */
  readonly members: () => readonly string[] | undefined;
  readonly apiAddress: string;
}

/** The other nodes that the web UI may contact, to unseal them or when its own node stops. */
export class UiNodes {
  readonly #options: UiNodesOptions;

  constructor(options: UiNodesOptions) {
    this.#options = options;
  }

  /** The origins that the web UI may call, and that may call this node. */
  get all(): readonly string[] {
    return this.#others([...this.#options.otherNodes, ...(this.#options.members() ?? [])]);
  }

  /**
   * The web UI sends status requests and unseal keys to all `nodes`, since a new node needs the keys to
   * become a member. Tokens and passwords go only to `members`.
   */
  get response(): Uint8Array {
    const members = this.#options.members();
    const self = originOf(this.#options.apiAddress);
    return utf8(
      JSON.stringify({ nodes: this.all, ...(members && { members: this.#others(members), self }) }),
    );
  }

  #others(addresses: readonly string[]): readonly string[] {
    const own = originOf(this.#options.apiAddress);
    const origins = addresses.map(originOf).filter((origin) => origin !== undefined && origin !== own);
    return [...new Set(origins)] as string[];
  }
}

function originOf(address: string): string | undefined {
  const { protocol, origin } = URL.parse(address) ?? {};
  return protocol === "https:" || protocol === "http:" ? origin : undefined;
}

export const UI_PATH = "/ui/";
const START = "index.html";
/** Generated for each request. */
const NODES = "nodes.json";
/** Relative to the bundle's layout (scripts/build/bundle.ts). */
const BUILT = new URL("../../ui/built/", import.meta.url);
const POLICY_HEADER = "Content-Security-Policy";
const POLICY = [
  "default-src 'none'",
  ...["script-src", "style-src", "img-src"].map((kind) => `${kind} 'self'`),
  ...["base-uri", "form-action", "frame-ancestors"].map((kind) => `${kind} 'none'`),
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join("; ");

const HEADERS = {
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Permissions-Policy": "camera=(), geolocation=(), microphone=(), payment=(), usb=()",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
  // Cached by the browser but revalidated, since nodes of different versions may share one address.
  "Cache-Control": "no-cache",
  Vary: "Accept-Encoding",
};

/** The web UI's request headers. Cross-origin requests need the token header. */
const UI_HEADERS = ["Content-Type", "X-Vault-Token", "X-Vault-Wrap-TTL"];

interface WebUiOptions extends UiNodesOptions {
  /** Set by operators (`sys/config/ui/headers`), by their names. */
  addedHeaders(): Readonly<Record<string, readonly string[]>>;
}

export class WebUi {
  readonly #nodes: UiNodes;
  readonly #addedHeaders: WebUiOptions["addedHeaders"];
  #files: Promise<ReadonlyMap<string, UiFile>> | undefined;

  constructor(options: WebUiOptions) {
    this.#nodes = new UiNodes(options);
    this.#addedHeaders = options.addedHeaders;
  }

  /** For the web UI of other nodes; `undefined`: the origin is not one of them. */
  crossOriginFor(origin: string): CrossOriginRules | undefined {
    const origins = this.#nodes.all;
    return origins.includes(origin) ? { origins, headers: UI_HEADERS } : undefined;
  }

  /** @param hidesNodes the listener redacts addresses, so the web UI contacts only its own node */
  routes(hidesNodes: boolean): [path: string, handler: ExchangeHandler][] {
    return [[`${UI_PATH}*`, (exchange) => this.#respond(exchange, hidesNodes)]];
  }

  /** The web UI's router handles paths without a file. */
  async #respond({ incoming }: Exchange, hidesNodes: boolean): Promise<HttpResponse> {
    if (incoming.method !== "GET" && incoming.method !== "HEAD") {
      throw new VaultError("unsupported_operation", "unsupported operation");
    }
    const headers = this.#headers(hidesNodes);
    const path = rawPathOf(incoming.url ?? UI_PATH);
    // The web UI's URLs are relative to its directory.
    if (`${path}/` === UI_PATH) return redirectTo(UI_PATH);
    const name = path.slice(UI_PATH.length);
    if (name === NODES) {
      const body = hidesNodes ? utf8("{}") : this.#nodes.response;
      return { status: 200, contentType: "application/json", body, headers };
    }
    const files = await this.#load();
    const file = files.get(name) ?? files.get(START);
    if (!file) throw new VaultError("not_found", "the web UI was not built");
    return respondWith(file, incoming.headers, headers);
  }

  #headers(hidesNodes: boolean): Readonly<Record<string, string>> {
    const reached = ["'self'", ...(hidesNodes ? [] : this.#nodes.all)];
    const all: Record<string, string> = {
      ...HEADERS,
      [POLICY_HEADER]: `${POLICY}; connect-src ${reached.join(" ")}`,
    };
    for (const [name, values] of Object.entries(this.#addedHeaders())) {
      const text = values.join(", ");
      // All comma-separated policies are enforced, so an added one cannot weaken the web UI's.
      all[name] = name === POLICY_HEADER ? `${all[name]}, ${text}` : text;
    }
    return all;
  }

  async #load(): Promise<ReadonlyMap<string, UiFile>> {
    this.#files ??= readUiFiles(BUILT);
    try {
      return await this.#files;
    } catch {
      // It may have been built by the time of the next request.
      this.#files = undefined;
      throw new VaultError("not_found", "the web UI was not built: run 'npm ci' or reinstall Coffer");
    }
  }
}

function respondWith(
  file: UiFile,
  asked: IncomingHttpHeaders,
  always: Readonly<Record<string, string>>,
): HttpResponse {
  const headers = { ...always, ETag: file.tag };
  const known = asked["if-none-match"]?.split(",").map((tag) => tag.trim().replace(/^W\//, ""));
  if (known?.includes(file.tag)) return { status: 304, contentType: undefined, body: undefined, headers };
  const { contentType } = file;
  if (!/\bgzip\b/.test(String(asked["accept-encoding"])))
    return { status: 200, contentType, body: file.bytes, headers };
  return {
    status: 200,
    contentType,
    body: file.gzipped,
    headers: { ...headers, "Content-Encoding": "gzip" },
  };
}

type UiFile = Readonly<Awaited<ReturnType<typeof uiFile>>>;

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  html: "text/html; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  css: "text/css; charset=utf-8",
  svg: "image/svg+xml",
  json: "application/json",
};

/** The ETag is kept short, so that no proxy truncates it. */
const TAG_LETTERS = 22;

/** @throws the system's error if the directory is missing */
async function readUiFiles(folder: URL): Promise<ReadonlyMap<string, UiFile>> {
  const names = (await readdir(folder)).filter((name) => contentTypeOf(name) !== undefined);
  const read = async (name: string): Promise<[string, UiFile]> => [
    name,
    await uiFile(name, await readFile(new URL(name, folder))),
  ];
  return new Map(await Promise.all(names.map(read)));
}

async function uiFile(name: string, bytes: Uint8Array) {
  return {
    contentType: contentTypeOf(name) ?? "",
    bytes,
    gzipped: await promisify(gzip)(bytes, { level: 9 }),
    /** As in the header ETag. */
    tag: `"${sha256Text(bytes).slice(0, TAG_LETTERS)}"`,
  };
}

function contentTypeOf(name: string): string | undefined {
  return CONTENT_TYPES[name.slice(name.lastIndexOf(".") + 1)];
}
