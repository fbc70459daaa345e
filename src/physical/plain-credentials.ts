import { Secret } from "#lib/base/secret.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";

type PlainLocation =
  { readonly kind: "value"; readonly secret: string } | { readonly kind: "file"; readonly path: string };

export function locationOf(place: PlainLocation): SecretLocation {
  return place.kind === "file" ? place : { kind: "value", secret: Secret.ofText(place.secret) };
}
