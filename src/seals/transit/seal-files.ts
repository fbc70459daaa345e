// The files that the transit seal reads.
import { tlsFiles } from "#lib/client/tls-settings.ts";
import { pathsOf, type SecretLocation } from "#sdk/framework/secret-location.ts";
import type { TransitSettings } from "./transit-settings.ts";

/** Every file that holds a seal's credentials and certificates. */
export function filesOf({ login, tls }: TransitSettings): string[] {
  return [...tlsFiles(tls), ...pathsOf(placesOf(login))];
}

function placesOf(login: TransitSettings["login"]): (SecretLocation | undefined)[] {
  switch (login.method) {
    case "token":
      return [login.token];
    case "approle":
      return [login.roleId, login.secretId];
    case "userpass":
      return [login.password];
  }
}
