// The built-in engine `identity`, mounted once at `identity/`.
import type { Engine } from "#sdk/logical/engine.ts";
import type { JobService } from "../model/services.ts";
import { forgetRequests } from "./access/access-request.ts";
import { decisionPaths } from "./access/decision-paths.ts";
import { ownRequestPaths } from "./access/own-request-paths.ts";
import { enforcementPaths } from "./mfa/enforcement-paths.ts";
import { methodPaths } from "./mfa/method-paths.ts";
import { keyPaths, rolePaths } from "./oidc/key-paths.ts";
import { assignmentPaths } from "./oidc/provider/assignment-paths.ts";
import { removeOldCodes } from "./oidc/provider/authorization-code.ts";
import { authorizePath } from "./oidc/provider/authorize-path.ts";
import { clientPaths } from "./oidc/provider/client-paths.ts";
import { providerPaths } from "./oidc/provider/provider-paths.ts";
import { redeemPath } from "./oidc/provider/redeem-path.ts";
import { scopePaths } from "./oidc/provider/scope-paths.ts";
import { userinfoPath } from "./oidc/provider/userinfo-path.ts";
import { rotateNextDue } from "./oidc/signing-key.ts";
import { type OidcOptions, tokenPaths } from "./oidc/token-paths.ts";
import { aliasPaths } from "./paths/alias-paths.ts";
import { entityPaths } from "./paths/entity-paths.ts";
import { groupAliasPaths } from "./paths/group-alias-paths.ts";
import { groupPaths } from "./paths/group-paths.ts";
import { lookupPaths } from "./paths/lookup-paths.ts";

/** The periodic task first rotates keys, whose names have no slash, and then removes expired records. */
const CODES = "codes/";
const ACCESS = "access/";

export interface IdentityEngineOptions extends OidcOptions {
  jobs: JobService;
}

export function identityEngine(options: IdentityEngineOptions): Engine {
  const { identity, jobs, keyWork } = options;
  return {
    type: "identity",
    kind: "secret",
    isBuiltIn: true,
    isTransactional: true,
    paths: [
      ...entityPaths(identity),
      ...aliasPaths(identity),
      ...groupPaths(identity, jobs),
      ...groupAliasPaths(identity),
      ...lookupPaths(identity),
      ...ownRequestPaths(identity),
      ...decisionPaths(identity),
      ...methodPaths(identity),
      ...enforcementPaths(identity),
      ...keyPaths(keyWork),
      ...rolePaths(keyWork),
      ...tokenPaths(options),
      ...assignmentPaths(),
      ...scopePaths(),
      ...clientPaths(keyWork),
      ...providerPaths(options.apiAddress),
      authorizePath(identity),
      redeemPath(options),
      userinfoPath(options),
    ],
    open: () => undefined,
    periodicTask: {
      step: async (_engine, { storage, nowMs }, after) => {
        if (after?.startsWith(ACCESS)) {
          const person = await forgetRequests(storage, after.slice(ACCESS.length) || undefined);
          return person && ACCESS + person;
        }
        if (after?.startsWith(CODES)) {
          const code = await removeOldCodes(storage, after.slice(CODES.length) || undefined);
          return code ? CODES + code : ACCESS;
        }
        const key = await rotateNextDue({ storage, nowMs, keyWork }, after);
        return key ?? CODES;
      },
    },
  };
}
