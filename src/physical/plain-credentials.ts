// Secrets in the settings of a store, where they are text.
import { Secret } from "#lib/base/secret.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";

/** A location in the settings, where secrets are text. */
type PlainLocation =
  | { readonly kind: "value"; readonly secret: string }
  | { readonly kind: "file"; readonly path: string };

export function locationOf(place: PlainLocation): SecretLocation {
  return place.kind === "file" ? place : { kind: "value", secret: Secret.ofText(place.secret) };
}
