// Parses a PostgreSQL connection_url to libpq's keywords. Hosts and ports are comma-separated lists.
import { throwInvalid } from "#lib/base/vault-error.ts";

const URL_FORM =
  /^postgres(?:ql)?:\/\/(?:(?<user>[^:@/?]*)(?::(?<password>[^@/?]*))?@)?(?<hosts>[^/?@]*)(?:\/(?<database>[^?]*))?(?:\?(?<query>.*))?$/;
const PLACE = /^(?<host>\[[^\]]*\]|[^:]*)(?::(?<port>\d*))?$/;
const KEYWORD = /^\s*([a-z_]+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)*))(?=\s|$)/;

export function addressWords(address: string): Map<string, string> {
  if (address === "") throwInvalid("connection_url cannot be empty");
  return /^[a-z]+:\/\//.test(address) ? wordsOfUrl(address) : wordsOfKeywords(address);
}

/** For a `storage` block. Unlike libpq, Vault's driver accepts an unescaped `@` in the user and password. */
export function storageAddressWords(address: string): Map<string, string> {
  const login = /^postgres(?:ql)?:\/\/[^/?]*(?=@)/;
  return addressWords(address.replace(login, (text) => text.replaceAll("@", "%40")));
}

function wordsOfUrl(url: string): Map<string, string> {
  const { user, password, hosts = "", database, query } = URL_FORM.exec(url)?.groups ?? rejectForm();
  const words = new Map<string, string>();
  const places = hosts.split(",").map((place) => PLACE.exec(place)?.groups ?? rejectForm());
  if (hosts !== "") {
    words.set("host", places.map(({ host = "" }) => decoded(host.replace(/^\[|\]$/g, ""))).join());
    const ports = places.map(({ port = "" }) => port).join();
    if (/\d/.test(ports)) words.set("port", ports);
  }
  if (database) words.set("dbname", decoded(database));
  if (user) words.set("user", decoded(user));
  if (password !== undefined) words.set("password", decoded(password));
  // As in libpq, query parameters override the rest of the URL.
  for (const [name, value] of new URLSearchParams(query ?? "")) words.set(name, value);
  return words;
}

function wordsOfKeywords(text: string): Map<string, string> {
  const words = new Map<string, string>();
  for (let rest = text; rest.trim() !== "";) {
    const [whole = "", name = "", quoted, plain = ""] = KEYWORD.exec(rest) ?? rejectForm();
    words.set(name, (quoted ?? plain).replace(/\\(.)/g, "$1"));
    rest = rest.slice(whole.length);
  }
  return words;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return throwInvalid("connection_url: a % must be followed by two hexadecimal digits");
  }
}

/** Never repeats the text, which may hold a password. */
function rejectForm(): never {
  throwInvalid("connection_url: expected postgresql://{{username}}:{{password}}@host:5432/database");
}
