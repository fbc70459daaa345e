// max_ttl of a role and max_lease_ttl of its mount bound how long certificates live, however a request asks for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { done, withRole } from "./pki-stage.ts";

const HOUR_MS = 3_600_000;

/** How many hours a certificate lives, of which `not_after` is so many hours away. */
async function hoursFor(role: object, request: { hours?: number; ttl?: string }, mountHours = 87_600) {
  const config = { maxTtlSeconds: mountHours * 3600 };
  const core = await withRole(role, { mounts: [{ path: "pki/", type: "pki", config }] });
  await done(core.post("pki/issuer/default", { leaf_not_after_behavior: "permit" }));
  const end = request.hours && new Date(core.clock.wallMs() + request.hours * HOUR_MS).toISOString();
  const asked = end ? { not_after: end } : { ttl: request.ttl ?? "" };
  const { expiration } = await done(core.post("pki/issue/web", { common_name: "a.example.org", ...asked }));
  return Math.round((expiration * 1000 - core.clock.wallMs()) / HOUR_MS);
}

test("a request's not_after does not pass the role's max_ttl, with a warning", async () => {
  assert.equal(await hoursFor({ max_ttl: "2h" }, { hours: 1 }), 1);
  assert.equal(await hoursFor({ max_ttl: "2h" }, { hours: 100 }), 2);
  const core = await withRole({ max_ttl: "2h" });
  const not_after = new Date(core.clock.wallMs() + 100 * HOUR_MS).toISOString();
  const { warnings } = await core.post("pki/issue/web", { common_name: "a.example.org", not_after });
  assert.deepEqual(warnings, ["not_after exceeds the maximum TTL of 2h, which is used instead"]);
});

test("a role may name a latest end instead", async () => {
  const role = { max_ttl: "2h", not_after_bound: "9999-12-31T23:59:59Z" };
  assert.equal(await hoursFor(role, { hours: 100 }), 100);
  assert.equal(await hoursFor({ ...role, max_ttl: 0 }, { hours: 100 }, 10), 100);
});

test("a role's larger max_ttl does not pass what its mount was given", async () => {
  assert.equal(await hoursFor({ max_ttl: "100h" }, { ttl: "100h" }, 10), 10);
  assert.equal(await hoursFor({ max_ttl: "5h" }, { ttl: "100h" }, 10), 5);
});

test("the server's standard is no bound for roles: it is for tokens and leases", async () => {
  assert.equal(await hoursFor({ max_ttl: "2000h" }, { ttl: "2000h" }, 0), 2000);
});

/** A mount that allows 24 hours. @returns the errors of a request with a time so many hours from now */
async function limitedMount(role: object = {}) {
  const core = await withRole(role, {
    mounts: [{ path: "pki/", type: "pki", config: { maxTtlSeconds: 86_400 } }],
  });
  await done(core.post("pki/issuer/default", { leaf_not_after_behavior: "permit" }));
  const common_name = "a.example.org";
  const { csr } = await done(
    core.post("pki/intermediate/generate/internal", { common_name, key_type: "ec" }),
  );
  const expression = `ValidationOutput{key_type: 'ec', template: CertTemplate{DNSNames: ['a'], NotAfter: timestamp(request.not_after)}}`;
  await done(core.post("pki/cel/roles/web", { cel_program: { expression } }));
  return async (path: string, field: string, hours: number) => {
    const time = new Date(core.clock.wallMs() + hours * HOUR_MS).toISOString();
    const body = { common_name, ...(!path.includes("issue") && { csr }), [field]: time };
    return (await core.post(`pki/${path}`, body)).errors.join();
  };
}

const LEAF_PATHS = ["issue/web", "sign/web", "sign-verbatim", "sign-verbatim/web"];

for (const path of [...LEAF_PATHS, "root/sign-intermediate", "cel/issue/web"])
  test(`${path} rejects a not_after beyond the mount's limit`, async () => {
    const errorsOf = await limitedMount();
    assert.equal(await errorsOf(path, "not_after", 23), "");
    assert.match(await errorsOf(path, "not_after", 25), /exceeds the mount's maximum TTL of 24h/);
  });

for (const path of LEAF_PATHS)
  test(`${path} does not backdate by default`, async () => {
    assert.match(await (await limitedMount())(path, "not_before", -1), /earlier than the role allows/);
  });

test("a role can permit backdating", async () => {
  assert.equal(await (await limitedMount({ not_before_bound: "permit" }))("issue/web", "not_before", -1), "");
});

test("sign-verbatim obeys its role's not_after_bound", async () => {
  const errorsOf = await limitedMount({ not_after_bound: "forbid" });
  assert.match(await errorsOf("sign-verbatim/web", "not_after", 1), /not_after_bound = forbid/);
});
