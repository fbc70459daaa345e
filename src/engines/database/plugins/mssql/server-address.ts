// `connection_url` of an SQL Server, as Vault's driver takes it (github.com/microsoft/go-mssqldb): an
// address, or `server=…;user id=…`.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type ConnectionDetails, decodedPart, type LoginTemplate, loginOf, textIn } from "../plugin.ts";

export interface ServerAddress extends LoginTemplate {
  readonly host: string;
  readonly port: number;
  /** "": the account's default. */
  readonly database: string;
  /** "strict": TLS from the first byte on. */
  readonly encryption: "off" | "on" | "strict";
  readonly isUnverified: boolean;
  /** "": as `host`. */
  readonly certifiedName: string;
}

const DEFAULT_PORT = 1433;
const FORM =
  /^sqlserver:\/\/(?:(?<user>[^:@/]*)(?::(?<password>[^@]*))?@)?(?<host>\[[^\]]+\]|[^:/?@]+)(?::(?<port>\d+))?(?:\/(?<instance>[^?]*))?(?:\?(?<options>.*))?$/;
const SYNONYMS: Readonly<Record<string, string>> = {
  address: "server",
  addr: "server",
  "network address": "server",
  "data source": "server",
  user: "user id",
  uid: "user id",
  pwd: "password",
  "initial catalog": "database",
};
const ENCRYPTION: Readonly<Record<string, ServerAddress["encryption"] | undefined>> = {
  disable: "off",
  strict: "strict",
};
const TRUE = ["true", "yes", "1", "t", "mandatory"];

export function readAddress(details: ConnectionDetails): ServerAddress {
  const written = textIn(details, "connection_url");
  if (written === "") throwInvalid("connection_url cannot be empty");
  const words = written.includes("://") ? wordsOfUrl(written) : wordsOfList(written);
  requireKnown(words);
  const [name = "", port = words.get("port") || DEFAULT_PORT] = (words.get("server") ?? "")
    .replace(/^tcp:/i, "")
    .split(",");
  const [host = "", instance = words.get("instance") ?? ""] = name.split("\\");
  if (host === "") throwInvalid("connection_url: the server is missing");
  if (instance !== "" && !words.has("port") && !name.includes(","))
    throwInvalid(`connection_url: use the port of the instance ${instance} instead of its name`);
  const encrypt = words.get("encrypt")?.toLowerCase() ?? "";
  const trust = words.get("trustservercertificate")?.toLowerCase();
  return {
    ...loginOf(details, { username: words.get("user id"), password: words.get("password") }),
    host: host === "." || host === "(local)" ? "localhost" : host,
    port: Number(port),
    database: words.get("database") ?? "",
    encryption: ENCRYPTION[encrypt] ?? "on",
    // As with Vault's driver, an address without either option skips verification, and `strict` never does.
    isUnverified: encrypt !== "strict" && (trust === undefined ? encrypt === "" : TRUE.includes(trust)),
    certifiedName: words.get("hostnameincertificate") ?? "",
  };
}

export function ignoredRestriction(url: string): string | undefined {
  return /[?&;]\s*servercertificate\s*=/i.test(url)
    ? "serverCertificate is not supported: use tls_ca and encrypt=true"
    : undefined;
}

type Words = ReadonlyMap<string, string>;

function wordsOfUrl(written: string): Words {
  const { user, password, host, port, instance, options } = FORM.exec(written)?.groups ?? {};
  if (!host) throwInvalid("connection_url: expected sqlserver://{{username}}:{{password}}@host:1433");
  const login = { "user id": user, password };
  const words = new Map<string, string>([["server", host.replace(/^\[|\]$/g, "")]]);
  for (const [name, value] of Object.entries(login)) if (value) words.set(name, decodedPart(value));
  if (port) words.set("port", port);
  if (instance) words.set("instance", instance);
  for (const [name, value] of new URLSearchParams(options)) words.set(keyOf(name), value);
  return words;
}

function wordsOfList(written: string): Words {
  const words = new Map<string, string>();
  for (const part of written.split(";")) {
    const [name = "", ...value] = part.split("=");
    if (name.trim() !== "") words.set(keyOf(name), value.join("=").trim());
  }
  if (!words.has("server")) {
    throwInvalid(
      "connection_url: expected sqlserver://{{username}}:{{password}}@host:1433, or server=…;user id=…",
    );
  }
  return words;
}

function keyOf(name: string): string {
  const lower = name.trim().toLowerCase();
  return SYNONYMS[lower] ?? lower;
}

function requireKnown(words: Words): void {
  if (words.has("certificate")) {
    throwInvalid(
      "connection_url: certificate is not supported, since it refers to a file: pass the certificates as tls_ca",
    );
  }
  if (words.has("fedauth"))
    throwInvalid("connection_url: fedauth is not supported: use an account of the server");
  if (words.get("tlsmin") === "1.3")
    throwInvalid("connection_url: tlsmin=1.3 is not supported: use encrypt=strict");
}
