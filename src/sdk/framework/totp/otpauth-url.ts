// `otpauth://totp/<issuer>:<account>?secret=…`, the form in which services and authenticator apps exchange
// keys. https://github.com/google/google-authenticator/wiki/Key-Uri-Format
import { encodeBase32 } from "#lib/base/base32.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { CodeSettings } from "./one-time-code.ts";

/** Unparsed values from the URL; `undefined` if absent. */
export interface OtpauthUrl {
  issuer: string | undefined;
  accountName: string;
  secret: string;
  algorithm: string | undefined;
  digits: string | undefined;
  period: string | undefined;
}

/** The account of the codes, as authenticators show it. */
export interface CodeOwner {
  readonly issuer: string;
  readonly accountName: string;
}

export function formatOtpauthUrl(key: CodeSettings & CodeOwner, secret: Uint8Array): string {
  const issuer = escaped(key.issuer);
  const query = [
    `algorithm=${key.algorithm}`,
    `digits=${key.digits}`,
    `issuer=${issuer}`,
    `period=${key.periodSeconds}`,
    `secret=${encodeBase32(secret)}`,
  ];
  return `otpauth://totp/${issuer}:${escaped(key.accountName)}?${query.join("&")}`;
}

function escaped(text: string): string {
  return encodeURIComponent(text).replaceAll("%40", "@");
}

/** "&" as escaped in HTML or JSON. */
const ESCAPED_AND = /&(?:amp|#38|#x26);|\\u0026/gi;

/** @throws VaultError invalid_request unless `text` is a TOTP URL */
export function parseOtpauthUrl(text: string): OtpauthUrl {
  const url = URL.parse(text.replaceAll(ESCAPED_AND, "&"));
  if (url?.protocol !== "otpauth:") throwInvalid("url must begin with otpauth://totp/");
  if (url.host.toLowerCase() !== "totp") {
    throwInvalid(
      "url must begin with otpauth://totp/: keys of other kinds, such as hotp, have no time-based codes",
    );
  }
  const label = labelOf(url);
  const cut = label.indexOf(":");
  const parameters = [...url.searchParams];
  const said = (wanted: string) =>
    parameters.find(([name]) => name.toLowerCase() === wanted)?.[1] || undefined;
  return {
    issuer: said("issuer") ?? (cut < 0 ? undefined : label.slice(0, cut).trim()),
    accountName: label.slice(cut + 1).trim(),
    secret: said("secret") ?? throwInvalid("url has no secret: it must contain secret=<key in base32>"),
    algorithm: said("algorithm"),
    digits: said("digits"),
    period: said("period"),
  };
}

function labelOf({ pathname }: URL): string {
  try {
    return decodeURIComponent(pathname.replace(/^\//, ""));
  } catch {
    throwInvalid("url has a label with an invalid %-escape");
  }
}
