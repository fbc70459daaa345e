// An application's use of a service, and whether the service allows it.

import { permissionDenied } from "#lib/base/permission-denied.ts";
import { truncated } from "#lib/base/truncated.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { SERVICES_METADATA } from "#lib/broker/broker-policies.ts";
import { allowsRequest, matchesHost, pathProblem, pathToCheck } from "#lib/broker/request-pattern.ts";
import type { Caller } from "#sdk/logical/request.ts";
import type { Settings } from "../services/service.ts";

export interface Program {
  readonly accessor: string;
  readonly name: string;
  /** "": its token has no entity. */
  readonly entityId: string;
}

export interface Use {
  readonly service: string;
  /** With its port, unless that is 443. */
  readonly host: string;
  readonly method: string;
  /** As sent, without the query. */
  readonly path: string;
}

/** How long a proxy may cache a decision, and so how long a revoked token may keep working. */
const REMEMBERED_SECONDS = 10;

/** @throws VaultError for a token that cannot own leases */
export function programOf(caller: Caller | undefined): Program {
  if (!caller) throw permissionDenied("no token");
  if (caller.tokenType === "batch")
    throwInvalid(
      "a batch token has no accessor for tracking and revoking its uses: give the application a service token",
    );
  return { accessor: caller.accessor, name: displayNameOf(caller), entityId: caller.entityId };
}

/** @returns whether the token's metadata allows a service. Its policies must allow it too. */
export function selectionOf(caller: Caller | undefined): (service: string) => boolean {
  const listed = caller?.metadata[SERVICES_METADATA];
  if (listed === undefined) return () => true;
  const names = new Set(listed.split(",").map((name) => name.trim()));
  return (service) => names.has(service);
}

/** For stored uses and approvals, which are listed 1,000 at a time. */
export function displayNameOf({ displayName }: Pick<Caller, "displayName">): string {
  return truncated(displayName, 256);
}

export function rememberedSeconds({ expiresAtMs }: Caller, nowMs: number): number {
  const left = expiresAtMs === 0 ? Number.POSITIVE_INFINITY : Math.floor((expiresAtMs - nowMs) / 1000);
  return Math.max(0, Math.min(REMEMBERED_SECONDS, left));
}

/** @throws VaultError permission_denied */
export function requireAllowedUse(service: Settings, use: Use): void {
  if (!isHostOf(service, use.host)) throw rejection("the service does not allow this host");
  const path = pathToCheck(service, use.path);
  const problem = pathProblem(path);
  if (problem !== undefined) throw rejection(`the path ${problem}`);
  if (!allowsRequest(service, { ...use, path }))
    throw rejection("the service does not allow this method and path");
}

const MAX_HOST_LENGTH = 253;
/** Excludes anything that a URL parser might read as more than a host name. */
const NAMED_HOST = /^([a-z0-9](?:[a-z0-9._-]*[a-z0-9])?)(?::(\d{1,5}))?$/;

/** @param given `name` or `name:port` */
export function isHostOf({ hosts }: Pick<Settings, "hosts">, given: string): boolean {
  const [, host = "", port = "443"] = NAMED_HOST.exec(given.toLowerCase()) ?? [];
  if (host.length > MAX_HOST_LENGTH) return false;
  return host !== "" && hosts.some((pattern) => matchesHost(pattern, { host, port: Number(port) }));
}

function rejection(reason: string): VaultError {
  return new VaultError("permission_denied", reason, { cause: reason });
}
