// The forms in which a response may contain a credential, each with the text that overwrites it.
import { innerSecretsOf } from "#lib/broker/stored-credential.ts";
import { type Filling, withCredentials } from "./fill-in.ts";
import { basicOf, inUrlOf, type RequestHead } from "./place-credential.ts";

export interface CredentialForm {
  /** Its special characters also match their escapes. */
  readonly secret: string;
  /** Cut or padded to the length of the match, so that lengths in headers, WebSocket and gRPC stay valid. */
  readonly cover: Buffer;
  /** Encoders may break it into lines. */
  readonly mayWrap: boolean;
}

/** Longest first: a key that contains another credential, such as its ID, gets its own cover throughout. */
export function formsOfAll(head: RequestHead, fillings: readonly Filling[]): readonly CredentialForm[] {
  // In a Basic header, the encoding of the password depends on the length of the real username.
  const sent = withCredentials(head, fillings);
  const forms = fillings
    .flatMap((filling) => secretsOf(sent, filling))
    .sort((one, other) => other.text.length - one.text.length)
    .flatMap(({ text, placeholder, inRequest }) => formsOf(text, placeholder, inRequest));
  return [...fillings.flatMap((filling) => basicForm(head, sent, filling) ?? []), ...forms];
}

/**
 * Git LFS sends back the Basic header that the API has repeated, so it must decode to the placeholder again.
 * That includes the characters at the credential's edges, which the other base64 forms omit.
 */
function basicForm(
  head: RequestHead,
  sent: RequestHead,
  { service: { placeholder }, credential }: Filling,
): CredentialForm | undefined {
  const pairOf = ({ headers }: RequestHead): Buffer =>
    Buffer.from(basicOf(headers.authorization ?? "")?.pair ?? "");
  const [own, real] = [pairOf(head), pairOf(sent)];
  const start = own.lastIndexOf(placeholder);
  const end = start + Buffer.byteLength(placeholder);
  // A form without the whole credential would let a client confirm guesses of a part.
  if (start < 0 || own.length !== real.length || real.toString("utf8", start, end) !== credential)
    return undefined;
  const groupsOf = (pair: Buffer): string =>
    pair.toString("base64", start - (start % 3), Math.ceil(end / 3) * 3);
  return { secret: groupsOf(real), cover: Buffer.from(groupsOf(own)), mayWrap: true };
}

interface Secret {
  readonly text: string;
  readonly placeholder: string;
  readonly inRequest?: readonly string[];
}

function secretsOf(sent: RequestHead, { service, credential }: Filling): readonly Secret[] {
  if (typeof credential !== "string")
    return [credential.secretAccessKey, credential.sessionToken ?? ""].map((text) => ({
      text,
      placeholder: "",
    }));
  const { placeholder } = service;
  const texts = [credential, ...innerSecretsOf(service, credential)];
  return texts.map((text) => ({ text, placeholder, inRequest: encodedIn(sent, text) }));
}

/** How the request encodes the credential: escaped in its URL, or as base64 in a Basic header. */
function encodedIn({ target, headers }: RequestHead, credential: string): readonly string[] {
  const parts = [target, ...Object.values(headers)];
  const inBasic = [0, 1, 2].map((before) => base64After(before, "base64")(Buffer.from(credential)));
  return [inUrlOf(credential), ...inBasic].filter((one) => parts.some((part) => part.includes(one)));
}

type Encoding = (bytes: Buffer) => string;

const BINARY_ENCODINGS: readonly Encoding[] = [
  (bytes) => bytes.toString("hex"),
  (bytes) => bytes.toString("hex").toUpperCase(),
  ...[0, 1, 2].flatMap((before) => [base64After(before, "base64"), base64After(before, "base64url")]),
];

/** @param inRequest the credential as the request encodes it, which an API may encode once more */
export function formsOf(
  credential: string,
  placeholder: string,
  inRequest: readonly string[] = [],
): readonly CredentialForm[] {
  // Servers strip the whitespace around a header's value.
  const text = credential.trim();
  const cover = Buffer.from(placeholder);
  // A header has one byte per character.
  const sent = [Buffer.from(text), Buffer.from(text, "latin1"), ...inRequest.map((one) => Buffer.from(one))];
  const encoded = BINARY_ENCODINGS.flatMap((encode) =>
    sent.map((bytes) => ({ secret: encode(bytes), cover: Buffer.from(encode(cover)), mayWrap: true })),
  );
  const found = new Map<string, CredentialForm>();
  // The search skips zero bytes, which pad UTF-16 and UTF-32.
  const plain = [text, text.replaceAll("\0", "")].map((secret) => ({ secret, cover, mayWrap: false }));
  for (const form of [...plain, ...encoded])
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
