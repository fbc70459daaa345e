// Lists every declared route that gets 409 when its leader is lost, although the request may not have begun.
import assert from "node:assert/strict";
import { test } from "node:test";
import { identityEngine } from "#core/identity/identity-engine.ts";
import type { Route } from "#core/model/route.ts";
import { isTransactional, readsDespiteMethod } from "#core/pipeline/transactional-routes.ts";
import { systemEngine } from "#core/router/node-routes.ts";
import { tokenEngine } from "#core/tokens/tokens.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import { ENGINES } from "#test/all-engines.ts";
import { declaredMounts } from "#test/declared-paths.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const NOT_RESENT: Record<string, RegExp> = {
  "an external service consumes a passcode or a code, or sends a push notification":
    /^(auth\/(okta|radius)\/login|auth\/jwt\/oidc\/(callback|poll)$|sys\/mfa\/validate$)/,
  "its sub-requests commit separately": /^broker\/(use\/:name|proxy\/fetch\/:name)$/,
  "the device gets a test entry before the commit": /^sys\/audit\/:path/,
  "key shares and their progress are kept in the leader's memory":
    /^sys\/(rekey|rotate\/(root|recovery)|generate-root|decode-token)/,
  "it changes the seal, the membership or the leadership":
    /^sys\/(seal-replaced-keys|step-down|site\/|storage\/raft\/(bootstrap|configuration|remove-peer|promote|demote))/,
  "it works on files or snapshot destinations": /^sys\/(import|storage\/raft\/snapshot)/,
  "only nodes send it, and they repeat it themselves": /^sys\/internal\/(last-uses|site-root-key)$/,
};

const nothing = new Proxy({}, { get: () => undefined }) as never;
const CORE_ENGINES = [systemEngine([]), tokenEngine(nothing), identityEngine(nothing)];

const ROUTES = declaredMounts().flatMap(({ path: mount, type, paths, version }) => {
  const kind = mount.startsWith("auth/") ? "auth" : "secret";
  const listed = [...CORE_ENGINES, ...ENGINES].find((one) => one.type === type && one.kind === kind);
  const engine = version ? kvEngine.forOptions?.({ version: String(version) }) : listed;
  return paths
    .filter(({ runsOn }) => runsOn !== "asked")
    .flatMap((path) =>
      (Object.keys(path.operations) as Operation[]).map((operation) => ({
        name: mount + path.pattern,
        route: { mount: { engine }, match: { path } } as unknown as Route,
        request: { ...aRequest({ operation }), wrapTtlSeconds: undefined as never },
      })),
    );
});

const UNCOVERED = ROUTES.filter(({ route, request }) => !isTransactional(route, request)).map(
  ({ name }) => name,
);

test("every route is resent after a lost leader, or has a reason why not", (t) => {
  for (const [reason, pattern] of Object.entries(NOT_RESENT))
    t.diagnostic(`${reason}: ${[...new Set(UNCOVERED)].filter((name) => pattern.test(name)).join(", ")}`);
  assert.deepEqual(
    UNCOVERED.filter((name) => !Object.values(NOT_RESENT).some((one) => one.test(name))),
    [],
  );
});

test("no route with such a reason is resent, except for reads", () => {
  const resent = ROUTES.filter(
    ({ name, route, request }) =>
      Object.values(NOT_RESENT).some((one) => one.test(name)) &&
      !["read", "list", "scan"].includes(request.operation) &&
      isTransactional(route, request),
  );
  assert.deepEqual(
    resent.map(({ name }) => name),
    [],
  );
});

for (const [name, expected] of Object.entries({
  "sys/wrapping/lookup": true,
  "sys/leases/lookup": true,
  "sys/capabilities-self": true,
  "auth/token/lookup": true,
  "identity/lookup/entity": true,
  "sys/step-down": false,
  "sys/wrapping/unwrap": false,
}))
  test(`a POST to ${name} ${expected ? "is" : "is not"} resent like a read`, () => {
    const found = ROUTES.find((one) => one.name === name && one.request.operation === "update");
    assert.equal(found && readsDespiteMethod(found.route, found.request), expected);
  });

test("a recovery and a read of a snapshot are not resent", () => {
  const requests = [
    aRequest({ operation: "read" }),
    aRequest({ operation: "recover" }),
    { ...aRequest({ operation: "read" }), parameters: new Map([["read_snapshot_id", "s"]]) },
  ];
  assert.deepEqual(
    requests.map((request) => isTransactional(undefined, request)),
    [true, false, false],
  );
});
