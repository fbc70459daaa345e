// The forms in which a response may contain a credential, each with the text that overwrites it.
import type { Filling } from "./fill-in.ts";

export interface CredentialForm {
  /** Its special characters also match their escapes. */
  readonly secret: string;
  /** Cut or padded to the length of the match, so that lengths in headers, WebSocket and gRPC stay valid. */
  readonly cover: Buffer;
  /** Encoders may break it into lines. */
  readonly mayWrap: boolean;
}

export function formsOfAll(fillings: readonly Filling[]): readonly CredentialForm[] {
  return fillings.flatMap(({ service, credential }) => {
    if (typeof credential === "string") return formsOf(credential, service.placeholder);
    return [credential.secretAccessKey, credential.sessionToken ?? ""].flatMap((secret) =>
      formsOf(secret, ""),
    );
  });
}

type Encoding = (text: string) => string;

const BINARY_ENCODINGS: readonly Encoding[] = [
  (text) => Buffer.from(text).toString("hex"),
  (text) => Buffer.from(text).toString("hex").toUpperCase(),
  ...[0, 1, 2].flatMap((before) => [base64After(before, "base64"), base64After(before, "base64url")]),
];

export function formsOf(credential: string, placeholder: string): readonly CredentialForm[] {
  const found = new Map<string, CredentialForm>();
  for (const encode of [(text: string) => text, ...BINARY_ENCODINGS]) {
    const secret = encode(credential);
    if (secret === "" || found.has(secret)) continue;
    const cover = Buffer.from(encode(placeholder));
    found.set(secret, { secret, cover, mayWrap: BINARY_ENCODINGS.includes(encode) });
  }
  return [...found.values()];
}

/** Base64 of a string at offset `before`, without the outer characters that depend on its neighbors. */
function base64After(before: number, encoding: "base64" | "base64url"): (text: string) => string {
  return (text) => {
    const bytes = Buffer.concat([Buffer.alloc(before), Buffer.from(text)]);
    return bytes.toString(encoding).slice(Math.ceil((before * 8) / 6), Math.floor((bytes.length * 8) / 6));
  };
}
