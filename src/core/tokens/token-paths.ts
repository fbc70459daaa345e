import type { AnyPath } from "#sdk/logical/path.ts";
import type { IdentityService } from "../model/caller-identity.ts";
import type { JobService } from "../model/services.ts";
import { systemPath, systemWrites } from "../model/system-path.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { StateCache } from "../state/state-cache.ts";
import { CREATE_BY_ROLE_FIELDS, CREATE_FIELDS } from "./create-fields.ts";
import { type CreateCall, TokenCreation } from "./create-token.ts";
import { lookupPaths } from "./lookup-paths.ts";
import { renewPaths } from "./renew-paths.ts";
import { revokePaths } from "./revoke-paths.ts";
import { rolePaths } from "./role-paths.ts";
import type { LoginRenewal, MountService, PolicyService } from "./services.ts";
import type { TokenFinder } from "./token-finder.ts";
import type { TokenIssuer } from "./token-issuer.ts";
import type { TokenRecords } from "./token-records.ts";
import { TokenRenewal } from "./token-renewal.ts";
import type { TokenRevocation } from "./token-revocation.ts";
import { TokenRoles } from "./token-roles.ts";
import { type TokenTidy, tidyPath } from "./token-tidy.ts";

/** The token mount cannot be moved. */
const MOUNT_PATH = "auth/token/";

export interface TokenPathOptions {
  cache: StateCache;
  records: TokenRecords;
  finder: TokenFinder;
  issuer: TokenIssuer;
  revocation: TokenRevocation;
  tidy: TokenTidy;
  jobs: JobService;
  policies: PolicyService;
  mounts: MountService;
  logins: LoginRenewal;
  identities: IdentityService;
}

export function tokenPaths(options: TokenPathOptions): AnyPath<unknown>[] {
  const { mounts, cache, finder, jobs } = options;
  const mountOf = (namespace: string) => tokenMount(mounts, namespace);
  const limitsOf = (namespace: string) => mounts.limitsOf(mountOf(namespace));
  const roles = new TokenRoles(cache);
  const creation = new TokenCreation({ ...options, roles, limitsOf, mountOf });
  const renewal = new TokenRenewal({ ...options, roles, limitsOf });
  return [
    ...createPaths(creation),
    ...lookupPaths(finder, options.identities),
    ...renewPaths({ finder, renewal }),
    ...revokePaths({ finder, revocation: options.revocation, jobs }),
    ...rolePaths({ roles, limitsOf }),
    tidyPath(options.tidy, jobs),
  ];
}

export function tokenMount(mounts: MountService, namespace: string): MountEntry {
  const mount = mounts.at(namespace, MOUNT_PATH);
  if (!mount) throw new TypeError("the token mount is missing");
  return mount;
}

function createPaths(creation: TokenCreation): AnyPath<unknown>[] {
  return [
    systemPath(CREATE_FIELDS, {
      pattern: "create",
      takesBounds: true,
      summary: "Create a child of the caller's token.",
      operations: {
        update: systemWrites((call) => creation.create(call, false)),
      },
    }),
    systemPath(CREATE_FIELDS, {
      pattern: "create-orphan",
      takesBounds: true,
      summary: "Create an orphan token.",
      operations: {
        update: systemWrites((call) => creation.create(call, true)),
      },
    }),
    systemPath(CREATE_BY_ROLE_FIELDS, {
      pattern: "create/:role_name",
      takesBounds: true,
      summary: "Create a token with a role.",
      operations: { update: systemWrites((call: CreateCall) => creation.create(call, false)) },
    }),
  ];
}
