// Which writes the activity search counts as permission changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import type { ActivityEvent } from "#core/activity/activity-event.ts";
import { changesAccess, ENGINES_GRANTING_ACCESS, rightsPatterns } from "#core/activity/permission-paths.ts";
import { shownName } from "#core/identity/entity.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { ENGINES } from "#test/all-engines.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { ownPaths } from "#test/security/written-fields.ts";

test("permission changes are the paths that are declared as such, or that have a field for policies", async () => {
  const { mounts } = (await aCore()).thread;
  const of = (engine: AnyEngine | undefined) => rightsPatterns(engine?.paths ?? []);
  const declared = {
    sys: rightsPatterns(((await ownPaths()).sys ?? []) as AnyEngine["paths"]),
    identity: of(mounts.engineOf("secret", "identity")),
    "auth/token": of(mounts.engineOf("auth", "token")),
    "auth/userpass": of(userpassEngine),
    "auth/approle": of(approleEngine),
    "auth/jwt": of(ENGINES.find(({ type }) => type === "jwt")),
  };
  const isCounted = (path: string): boolean => {
    const mountType = path.split("/")[1];
    return changesAccess({ path, mountType, mountPoint: `auth/${mountType}/` } as ActivityEvent, declared);
  };
  const counted = [
    "identity/access/request/1a-1",
    "identity/access/own/1a-1",
    "identity/entity",
    "identity/entity/name/a/b",
    "identity/entity/merge",
    "identity/entity/batch-delete",
    "identity/entity-alias",
    "identity/group/id/1",
    "identity/group-alias/id/1",
    "identity/mfa/login-enforcement/staff",
    "identity/oidc/assignment/staff",
    "identity/oidc/client/wiki",
    "auth/jwt/config",
    "sys/policies/acl/team/ops",
    "sys/auth/a/b/tune",
    "sys/mounts/auth/a/b/tune",
    "auth/token/roles/ci",
    "auth/userpass/users/anna",
    "auth/userpass/users/anna/policies",
    "auth/userpass/users/anna/password",
    "auth/approle/role/ci/policies",
    "auth/approle/role/ci/bind-secret-id",
    "identity/mfa/method/totp/admin-generate",
    "identity/mfa/method/totp/admin-destroy",
    "sys/auth/a/b",
    "auth/plugin/anything",
  ];
  const others = [
    "identity/access/own",
    "identity/lookup/entity",
    "sys/mounts/a/b",
    "auth/token/create",
    "auth/approle/role/ci/secret-id",
    "kv/data/a",
  ];
  assert.deepEqual([...counted, ...others].filter(isCounted), counted);
});

test("every write of an auth method is a permission change, except logins, credentials and cleanup", () => {
  const others = /login|^oidc\/|tidy|rotate-root|secret-id(-accessor)?($|\/)|\/tag$/;
  const omitted = ENGINES.filter(({ kind }) => kind === "auth").flatMap(({ type, paths }) =>
    paths
      .filter(({ operations }) => operations.update ?? operations.delete)
      .filter(({ pattern }) => !others.test(pattern) && !rightsPatterns(paths).includes(pattern))
      .map(({ pattern }) => `${type} ${pattern}`),
  );
  assert.deepEqual(omitted, []);
});

const SECRETS_ENGINES = Object.fromEntries(
  ENGINES.filter(({ kind }) => kind === "secret").map(({ type, paths }) => [type, rightsPatterns(paths)]),
);

test("the search knows every secrets engine that grants access", () => {
  const granting = Object.keys(SECRETS_ENGINES).filter((type) => SECRETS_ENGINES[type]?.length);
  assert.deepEqual(granting, ENGINES_GRANTING_ACCESS);
});

test("a secrets engine's paths that grant access are permission changes", () => {
  const declared = { "secret/config": SECRETS_ENGINES.config ?? [] };
  const isCounted = (path: string): boolean =>
    changesAccess({ path, mountType: "config", mountPoint: "a/b/" } as ActivityEvent, declared);
  const counted = ["a/b/apps/shop", "a/b/access-keys/shop/ci"];
  assert.deepEqual([...counted, "a/b/data/shop/default/application"].filter(isCounted), counted);
});

test("the entity of an AppRole is shown by its role name, never by its role ID", async () => {
  const core = await aCore({ engines: [approleEngine], mounts: [{ path: "auth/apps/", type: "approle" }] });
  const role = { role_id: "the-role-id", bind_secret_id: false, secret_id_bound_cidrs: "0.0.0.0/0" };
  await core.post("auth/apps/role/ci", role);
  const { auth } = await core.post("auth/apps/login", { role_id: role.role_id }, null);
  const { transactor, identity } = core.thread;
  const { result } = await transactor.run((read) => identity.currentEntity(read, "root", auth.entity_id));
  assert.equal(result && shownName(result), "ci (approle)");
});
