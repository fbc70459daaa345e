// Secrets of a configuration: a value, or a file that is read when needed and again when it changes. Values
// may be `file://…` and `env://…`.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";

/** `undefined` when neither key is set. A variable for the secret itself takes precedence over both keys. */
export function readSecretSource<Key extends string>(
  stanza: Stanza<Key>,
  key: Key,
  fileKey: Key | undefined,
): SecretLocation | undefined {
  const secret = stanza.secret(key);
  const path = fileKey === undefined ? undefined : stanza.word(fileKey);
  const isGiven = secret !== undefined && secret.length > 0;
  if (path === undefined || stanza.isFromOutside(key))
    return isGiven ? resolve(stanza, key, secret) : undefined;
  if (isGiven && fileKey !== undefined) stanza.error(fileKey, `cannot be combined with ${key}`);
  return { kind: "file", path };
}

function resolve<Key extends string>(
  stanza: Stanza<Key>,
  key: Key,
  secret: Secret,
): SecretLocation | undefined {
  const text = utf8Text(secret.reveal());
  if (text.startsWith("file://")) return { kind: "file", path: text.slice("file://".length) };
  if (!text.startsWith("env://")) return { kind: "value", secret };
  const found = stanza.context.environment.exactly(text.slice("env://".length));
  if (found === undefined) stanza.error(key, "names an environment variable that is not set");
  return found === undefined ? undefined : { kind: "value", secret: Secret.ofText(found.value) };
}

/** A URL that may have a path; https without a scheme. `undefined`: absent, or wrong and reported. */
export function readServiceUrl<Key extends string>(stanza: Stanza<Key>, key: Key): string | undefined {
  const given = stanza.word(key);
  if (given === undefined) return undefined;
  const text = given.includes("://") ? given : `https://${given}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) {
    stanza.error(key, "must be a URL such as https://kms.example.com");
    return undefined;
  }
  if (url.username === "" && url.password === "") return text;
  stanza.error(key, "must not contain a user name or password");
  return undefined;
}
