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

type Encoding = (bytes: Buffer) => string;

const BINARY_ENCODINGS: readonly Encoding[] = [
  (bytes) => bytes.toString("hex"),
  (bytes) => bytes.toString("hex").toUpperCase(),
  ...[0, 1, 2].flatMap((before) => [base64After(before, "base64"), base64After(before, "base64url")]),
];

export function formsOf(credential: string, placeholder: string): readonly CredentialForm[] {
  // Servers strip the whitespace around a header's value.
  const text = credential.trim();
  const cover = Buffer.from(placeholder);
  // A header has one byte per character.
  const sent = [Buffer.from(text), Buffer.from(text, "latin1")];
  const encoded = BINARY_ENCODINGS.flatMap((encode) =>
    sent.map((bytes) => ({ secret: encode(bytes), cover: Buffer.from(encode(cover)), mayWrap: true })),
  );
  const found = new Map<string, CredentialForm>();
  for (const form of [{ secret: text, cover, mayWrap: false }, ...encoded])
    if (form.secret !== "" && !found.has(form.secret)) found.set(form.secret, form);
  return [...found.values()];
}

/** Base64 of a string at offset `before`, without the outer characters that depend on its neighbors. */
function base64After(before: number, encoding: "base64" | "base64url"): Encoding {
  return (own) => {
    const bytes = Buffer.concat([Buffer.alloc(before), own]);
    return bytes.toString(encoding).slice(Math.ceil((before * 8) / 6), Math.floor((bytes.length * 8) / 6));
  };
}
