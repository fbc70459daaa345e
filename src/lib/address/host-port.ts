// Addresses in configuration files: host:port, and the URLs that a node advertises.
import { isIPv4, isIPv6 } from "node:net";
import { isLoopback } from "./network-address.ts";

export interface HostPort {
  /** A name, or an address without brackets. Empty: every interface, IPv6 and IPv4. */
  readonly host: string;
  readonly port: number;
}

const HOST_PORT = /^(?:\[([^\]]*)\]|([^:[\]]*))(?::(\d+))?$/;
const NAME = /^(?=.{1,253}$)[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?(?:\.[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?)*\.?$/i;

/**
 * @param defaultPort used when the text has no port; without it a port is required. @returns the address, or
 * an error message
 */
export function parseHostPort(text: string, defaultPort?: number): HostPort | string {
  const found = HOST_PORT.exec(text.trim());
  if (found === null) return "must be host:port, with IPv6 addresses in brackets";
  const [, bracketed, plain = "", digits] = found;
  if (bracketed !== undefined && !isIPv6(bracketed)) return "must have an IPv6 address inside its brackets";
  const host = bracketed ?? plain;
  if (bracketed === undefined && host !== "" && !isHost(host))
    return "must start with a host name or an address";
  if (digits === undefined && defaultPort === undefined) return "must end with a port, such as :8200";
  const port = digits === undefined ? (defaultPort ?? 0) : Number(digits);
  return isPort(port) ? { host, port } : "must have a port between 1 and 65535";
}

/** Parses the advertised `host:port` of a cluster member. */
export function parseMemberAddress(text: string): HostPort | undefined {
  const address = parseHostPort(text);
  return typeof address === "string" || address.host === "" ? undefined : address;
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port >= 1 && port <= 65_535;
}

/** Whether a listener at `host` can be reached only from this machine. Names are not looked up. */
export function isLoopbackHost(host: string): boolean {
  if (host.toLowerCase() === "localhost") return true;
  if (isIPv4(host)) return isLoopback(host, "ipv4");
  return isIPv6(host) && isLoopback(host, "ipv6");
}

export function isEveryInterface(host: string): boolean {
  return host === "" || host === "0.0.0.0" || host === "::";
}

/** For `net.Server.listen`. Without a host, Node binds `::`, or `0.0.0.0` if the kernel has no IPv6. */
export function bindHost(host: string | undefined): string | undefined {
  return host === undefined || /^(0*:[0:]+)?$/.test(host) ? undefined : host;
}

/** Whether listeners at both addresses would clash or share connections. */
export function overlap(a: HostPort, b: HostPort): boolean {
  if (a.port !== b.port) return false;
  return a.host.toLowerCase() === b.host.toLowerCase() || covers(a.host, b.host) || covers(b.host, a.host);
}

function covers(wildcard: string, host: string): boolean {
  // The unspecified address and IPv4-mapped addresses also accept IPv4 connections.
  const isOnlyIPv6 = isIPv6(host) && !/^[0:]*(?:ffff:|$)/i.test(host);
  return isEveryInterface(wildcard) && !(wildcard === "0.0.0.0" && isOnlyIPv6);
}

function isHost(host: string): boolean {
  // Digits and dots alone can only be an IPv4 address.
  return /^[\d.]+$/.test(host) ? isIPv4(host) : NAME.test(host);
}

export interface AdvertisedUrl {
  readonly scheme: "http" | "https";
  readonly address: HostPort;
  /** The URL as given, without a trailing slash. Location headers begin with it. */
  readonly text: string;
}

const URL_PARTS = /^(https?):\/\/([^/?#]*)\/?$/i;

/** Parses `api_addr`. @returns the URL, or an error message */
export function parseAdvertisedUrl(text: string): AdvertisedUrl | string {
  const found = URL_PARTS.exec(text.trim());
  if (found === null) return "must be a URL such as https://node1.example.com:8200, without a path";
  const scheme = found[1]?.toLowerCase() === "http" ? "http" : "https";
  const authority = found[2] ?? "";
  if (authority.includes("@")) return "must not contain a user name or password";
  const address = parseHostPort(authority, scheme === "http" ? 80 : 443);
  if (typeof address === "string") return address.replace("start with", "have");
  if (address.host === "") return "must have a host";
  return { scheme, address, text: text.trim().replace(/\/$/, "") };
}

/** Parses a URL or host:port. Its scheme is ignored, since members of a cluster always use TLS. */
export function parseClusterAddress(text: string, defaultPort: number): HostPort | string {
  const bare = /^https?:\/\/([^/?#]*)\/?$/i.exec(text.trim())?.[1] ?? text.trim();
  if (bare.includes("@")) return "must not contain a user name or password";
  const address = parseHostPort(bare, defaultPort);
  if (typeof address === "string") return address;
  return address.host === "" ? "must have a host that other nodes can reach" : address;
}
