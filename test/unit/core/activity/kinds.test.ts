// Which declared routes each kind of the activity search includes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readEvent } from "#core/activity/activity-event.ts";
import { type ActivityKind, isAsked } from "#core/activity/activity-query.ts";
import { rightsPatterns } from "#core/activity/permission-paths.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { declaredMounts, examplePath } from "#test/declared-paths.ts";
import { entryLine } from "./audit-entries.ts";

const MOUNTS = declaredMounts();
const QUERY = {
  namespacePath: "",
  people: [],
  sinceMs: 0,
  beforeMs: 1,
  limit: 1,
  rightsPaths: Object.fromEntries(
    MOUNTS.map(({ path, type, paths }) => [
      /^(?:sys|identity|auth)\//.test(path) ? path.slice(0, -1) : `secret/${type}`,
      rightsPatterns(paths as AnyEngine["paths"]),
    ]),
  ),
};
const ROUTES = MOUNTS.flatMap(({ path, paths }) =>
  paths.map((declared) => ({ ...declared, path: path + examplePath(declared.pattern) })),
);
const AUTHENTICATED = { client_token: "t", client_token_accessor: "a" };

/** Whether a write in a child namespace is of the kind. */
function isOfKind(kind: ActivityKind, path: string, more = {}, caller: object = AUTHENTICATED): boolean {
  const mount = MOUNTS.find((one) => path.startsWith(one.path));
  const request = {
    operation: "update",
    mount_point: mount?.path,
    mount_type: mount?.type,
    namespace: { id: "x", path: "team/" },
    path,
    ...caller,
  };
  const found = readEvent(entryLine({ at: 0, path, more: { request, ...more } }));
  return found !== undefined && isAsked(found, { ...QUERY, kinds: [kind] }, []);
}

const LOGINS = ROUTES.filter(({ path, access, operations }) => {
  const isOpen = (operations.update?.access ?? access) === "none";
  return path.startsWith("auth/") && operations.update && isOpen;
}).map(({ path }) => path);

for (const [what, more, caller] of [
  ["a wrapped login", { response: { wrap_info: { ttl: 60 } } }, {}],
  ["a failed login with a stale token", { error: "permission denied" }, { client_token: "stale" }],
] as const) {
  test(`${what} is a login on every login route`, () => {
    assert.deepEqual(
      LOGINS.filter((path) => isOfKind("login", path, more, caller)),
      LOGINS,
    );
  });
}

test("a denied change of a user named login is not a login", () => {
  const path = "auth/userpass/users/login";
  assert.ok(!isOfKind("login", path, { error: "permission denied" }, { client_token: "stale" }));
});

test("a request that seals the node is found, although it has no response entry", () => {
  const sealing = ROUTES.filter(({ seals }) => seals).map(({ path }) => path);
  assert.deepEqual(
    sealing.filter((path) => isOfKind("write", path, { type: "request" })),
    sealing,
  );
});

test("renewing a root token does not create one", () => {
  const more = { response: { auth: { policies: ["root"] } } };
  const paths = ROUTES.map(({ path }) => path).filter((path) => /^auth\/token\/(?:create|renew)/.test(path));
  assert.deepEqual(
    paths.filter((path) => isOfKind("root-tokens", path, more)),
    paths.filter((path) => path.includes("create")),
  );
});

test("deletions that are sent as writes are deletions", () => {
  const deletions = ["kv/delete/a", "kv/destroy/a", "identity/entity/batch-delete"];
  assert.deepEqual(
    [...deletions, "kv/undelete/a", "kv/data/delete/a"].filter((path) => isOfKind("delete", path)),
    deletions,
  );
});

/** Writes that leave all permissions as they are. A new route must be declared or listed here. */
const NO_PERMISSION_CHANGE = [
  // The seal, the cluster and its settings.
  /^sys\/(?:init|unseal|seal|rotate|rekey|generate-root|decode-token|step-down|site|replication|verification)/,
  /^sys\/storage\/raft\/(?:join|bootstrap|configuration|remove-peer|promote|demote|autopilot)/,
  /^sys\/storage\/raft\/snapshot-(?:auto|load)|^sys\/import$/,
  /^sys\/(?:audit|config\/(?:auditing|cors|ui|reload)|quotas|plugins|loggers|internal)/,
  // Secrets and credentials.
  /^sys\/(?:mounts|managed-keys|policies\/password|leases|renew|revoke|tools|wrapping|mfa\/validate)/,
  /^auth\/token\/(?:create|lookup|renew|revoke|tidy)/,
  /^identity\/oidc\/(?:config|introspect|key\/a\/rotate|provider\/a\/(?:authorize|token|userinfo))$/,
  // Queries, and an access request that awaits its decision.
  /^(?:sys\/(?:capabilities|control-group\/request)|identity\/(?:lookup|access\/own$))/,
];

test("every write of the core is a permission change, unless it is known to be none", () => {
  const omitted = ROUTES.filter(
    ({ operations }) => operations.update ?? operations.patch ?? operations.delete,
  )
    .map(({ path }) => path)
    .filter((path) => /^(?:sys|identity|auth\/token)\//.test(path) && !isOfKind("rights", path))
    .filter((path) => !NO_PERMISSION_CHANGE.some((pattern) => pattern.test(path)));
  assert.deepEqual(omitted, []);
});

test("broker approvals and the config engine's namespaces are permission changes", () => {
  const paths = [
    "broker/approvals/a",
    "config/namespaces/a/a",
    "config/apollo/openapi/v1/apps/a/appnamespaces",
  ];
  assert.deepEqual(
    paths.filter((path) => isOfKind("rights", path)),
    paths,
  );
});
