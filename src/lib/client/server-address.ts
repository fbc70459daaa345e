// Parses a server address (http, https or unix, with an optional path before /v1) and builds targets.
import { withoutBrackets } from "#lib/base/host-port.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";

export interface ServerAddress {
  readonly scheme: "http" | "https";
  readonly host: string;
  readonly port: number;
  /** Set for `unix://` addresses, whose `host` is only sent in the Host header. */
  readonly socketPath: string | undefined;
  /** Without a slash at its end; usually empty. */
  readonly basePath: string;
}

const DEFAULT_PORTS = { http: 80, https: 443 } as const;

/** @throws TypeError for an unusable address. The message never repeats a password */
export function parseServerAddress(text: string): ServerAddress {
  if (text.startsWith("unix://")) return unixAddress(text);
  if (!URL.canParse(text) || !text.includes("://")) {
    throw new TypeError(`"${withoutUserInfo(text)}" is not an address: write it as https://host:port`);
  }
  const url = new URL(text);
  if (url.username !== "" || url.password !== "") {
    throw new TypeError(`the address of ${url.host} must not contain a user name or password`);
  }
  const scheme = url.protocol.slice(0, -1);
  if (scheme !== "http" && scheme !== "https") {
    throw new TypeError(`unsupported protocol scheme "${scheme}": use http, https or unix`);
  }
  return {
    scheme,
    host: withoutBrackets(url.hostname),
    port: url.port === "" ? DEFAULT_PORTS[scheme] : Number(url.port),
    socketPath: undefined,
    basePath: withoutLastSlashes(url.pathname),
  };
}

/** The part of a URL before the path: `https://host:port`. */
export function originOf(address: ServerAddress): string {
  if (address.socketPath !== undefined) return "http://localhost";
  return `${address.scheme}://${hostHeaderOf(address)}`;
}

export function hostHeaderOf(address: ServerAddress): string {
  const host = address.host.includes(":") ? `[${address.host}]` : address.host;
  return address.port === DEFAULT_PORTS[address.scheme] ? host : `${host}:${address.port}`;
}

function unixAddress(text: string): ServerAddress {
  const socketPath = text.slice("unix://".length);
  if (socketPath === "") throw new TypeError(`"${text}" names no socket: write it as unix:///path/to/socket`);
  return { scheme: "http", host: "localhost", port: 80, socketPath, basePath: "" };
}

function withoutUserInfo(text: string): string {
  return text.replace(/[^/@]*@/, "…@");
}

export type Query = readonly (readonly [name: string, value: string])[];

/** Characters that Go's clients do not percent-encode in a path. */
const KEPT_IN_A_SEGMENT = /%(24|26|2B|2C|3A|3B|3D|40|21|27|28|29|2A)/g;

/**
 * The encoded path and query. @param path decoded, without `/v1/`; `%`, `?` and `#` are literal
 * @throws TypeError if `path` holds a lone surrogate
 */
export function requestTarget(basePath: string, path: string, query: Query = []): string {
  const encoded = path.replace(/^\/+/, "").split("/").map(encodeSegment).join("/");
  const parameters = query.map(([name, value]) => `${encodeQuery(name)}=${encodeQuery(value)}`).join("&");
  return `${basePath}/v1/${encoded}${parameters === "" ? "" : `?${parameters}`}`;
}

function encodeSegment(segment: string): string {
  if (!segment.isWellFormed()) throw new TypeError("a path must not contain an unpaired surrogate");
  return encodeURIComponent(segment).replace(KEPT_IN_A_SEGMENT, (sequence) => decodeURIComponent(sequence));
}

function encodeQuery(text: string): string {
  return encodeURIComponent(text.toWellFormed());
}
