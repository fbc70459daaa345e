// connection_url of MySQL, in the form of Go's driver (github.com/go-sql-driver/mysql#dsn-data-source-name):
// `{{username}}:{{password}}@tcp(127.0.0.1:3306)/database`
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { SocketPlace } from "#sdk/logical/egress.ts";
import { type ConnectionDetails, type LoginTemplate, loginOf, textIn } from "../plugin.ts";
import { type Variable, variablesIn } from "./session-variables.ts";

export interface ServerAddress extends LoginTemplate {
  readonly place: SocketPlace;
  readonly database: string;
  /** `preferred`: only if the server supports it. */
  readonly tls: "off" | "on" | "unverified" | "preferred";
  /** The server may request the password in clear text, as for PAM or LDAP accounts. */
  readonly sendsClearPassword: boolean;
  readonly variables?: readonly Variable[];
}

const FORM =
  /^(?:(?<login>.*)@)?(?:(?<net>[a-z0-9]*)(?:\((?<address>[^()]*)\))?)?\/(?<database>[^/?]*)(?:\?(?<query>.*))?$/s;
const TLS: Readonly<Record<string, ServerAddress["tls"]>> = {
  "": "off",
  0: "off",
  false: "off",
  1: "on",
  true: "on",
  "skip-verify": "unverified",
  preferred: "preferred",
};
const DEFAULT_PORT = 3306;
const DEFAULT_SOCKET = "/tmp/mysql.sock";
/** Options that are enabled by default. */
const NARROWING = ["allowNativePasswords"];

export function readAddress(details: ConnectionDetails): ServerAddress {
  const url = textIn(details, "connection_url").trim();
  if (url === "") throwInvalid("connection_url cannot be empty");
  const { login, net = "", address = "", database = "", query } = FORM.exec(url)?.groups ?? rejectForm();
  const colon = login?.indexOf(":") ?? -1;
  const written = {
    username: colon < 0 ? login : login?.slice(0, colon),
    password: colon < 0 ? undefined : login?.slice(colon + 1),
  };
  const words = new URLSearchParams(query ?? "");
  const word = words.get("tls") ?? "";
  const hasFields = textIn(details, "tls_ca") !== "" || textIn(details, "tls_certificate_key") !== "";
  const tls = hasFields ? "on" : TLS[word.toLowerCase()];
  if (!tls)
    throwInvalid(
      "connection_url: tls must be true, false, skip-verify or preferred; pass certificates as tls_ca",
    );
  const narrowing = NARROWING.find((name) => words.has(name) && !isTrue(words.get(name)));
  if (narrowing) throwInvalid(`connection_url: ${narrowing} cannot be turned off in Coffer`);
  if (words.has("serverPubKey"))
    throwInvalid("connection_url: serverPubKey is not supported by Coffer: use tls=true");
  const sendsClearPassword = isTrue(words.get("allowCleartextPasswords"));
  const variables = variablesIn(words);
  return {
    ...loginOf(details, written),
    place: placeOf(net, address),
    database,
    tls,
    sendsClearPassword,
    ...(variables.length > 0 && { variables }),
  };
}

/** The TLS options of other drivers would count as system variables, and leave the connection unencrypted. */
export function ignoredRestriction(url: string): string | undefined {
  const variables = variablesIn(new URLSearchParams(FORM.exec(url.trim())?.groups?.query ?? ""));
  const [name] = variables.find(([one]) => /^(?=[\w-]+$).*(?:ssl|tls|certificate)/i.test(one)) ?? [];
  return name && `${name} has no effect: use tls=true, and pass certificates as tls_ca`;
}

/** As Go's driver reads it. */
function isTrue(text: string | null): boolean {
  return ["1", "true", "TRUE", "True"].includes(text ?? "");
}

function placeOf(net: string, address: string): SocketPlace {
  if (net === "unix") return { path: address || DEFAULT_SOCKET };
  // An IPv6 address needs no brackets without a port.
  if (/^[\da-f]*:[\da-f]*:[\da-f:]*$/i.test(address) && address.includes("::"))
    return placeOf(net, `[${address}]`);
  if (!["tcp", "tcp4", "tcp6", ""].includes(net))
    throwInvalid("connection_url: expected tcp(host:port) or unix(/path)");
  if (address.includes(","))
    throwInvalid("connection_url: expected one host: lists are not supported for MySQL");
  const { host, port } =
    /^(?<host>\[[^\]]*\]|[^:]*)(?::(?<port>\d{1,5}))?$/.exec(address)?.groups ?? rejectForm();
  const number = Number(port ?? DEFAULT_PORT);
  if (number < 1 || number > 65_535) throwInvalid("connection_url: the port must be from 1 to 65535");
  return { host: host?.replace(/^\[|\]$/g, "") || "127.0.0.1", port: number };
}

/** Does not repeat the text, since it may contain a password. */
function rejectForm(): never {
  throwInvalid("connection_url: expected {{username}}:{{password}}@tcp(host:3306)/");
}
