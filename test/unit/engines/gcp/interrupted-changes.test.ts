// Changes of rolesets and static accounts whose responses are lost, or that Google Cloud rejects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { EgressError, type EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { asTimePasses, whileTimePasses } from "#test/core-harness/as-time-passes.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { ORIGINS, ROBOT } from "#test/gcp/fake-iam.ts";
import { configured, iam, PLACE, PUBLISHER, SCOPE, slowly } from "#test/gcp/gcp-core.ts";

const OTHER_PUBLISHER = PUBLISHER.replace("news", "other");
const BOTH = `${PUBLISHER}\n${OTHER_PUBLISHER}`;

/** A mount whose requests lose their responses, or get a status, if their URLs contain the given text. */
async function unreliable() {
  const faults: { lost?: string; rejected?: [text: string, status: number]; rejections: number } = {
    rejections: 0,
  };
  const real = standIn(ORIGINS, iam.address);
  const exchange = async (request: EgressExchangeRequest) => {
    const url = String(request.url);
    const [text, status = 0] = faults.rejected ?? [];
    if (text && url.includes(text)) {
      faults.rejections++;
      return { status, headers: {}, bytes: Buffer.from("{}") };
    }
    const response = await real.exchange(request);
    if (faults.lost && url.includes(faults.lost)) throw new EgressError("unusable answer", "closed");
    return response;
  };
  const core = await configured({ egress: () => ({ ...real, exchange }) });
  core.startLeaderTasks();
  /** Interrupts a write after it has granted its roles. */
  const interrupt = async (path: string, sent: object) => {
    faults.lost = "/keys";
    assert.equal((await slowly(core, path, sent)).status, 409);
    faults.lost = "";
  };
  const untilDone = (request: () => Promise<{ status: number }>) =>
    asTimePasses(core, 10, async () => (await whileTimePasses(core, request)).status === 204);
  return { core, faults, interrupt, untilDone };
}

test("deleting a static account cancels a change whose service account is gone", async (t) => {
  const { core, interrupt, untilDone } = await unreliable();
  t.after(() => stopped(core));
  const [path, email] = ["gcp/static-account/gone", "gone@web.iam.gserviceaccount.com"];
  iam.accounts.add(email);
  await slowly(core, path, { service_account_email: email, bindings: PUBLISHER, token_scopes: SCOPE });
  await interrupt(path, { bindings: BOTH });
  iam.accounts.delete(email);
  await untilDone(() => core.delete(path));
  assert.deepEqual([(await core.get(path)).status, iam.rolesOf(email)], [404, {}]);
});

test("deleting a roleset removes the service account of its rejected creation", async (t) => {
  const { core, faults, interrupt, untilDone } = await unreliable();
  t.after(() => stopped(core));
  const made = () => [...iam.accounts].filter((email) => email.startsWith("coffer-stuck-"));
  await interrupt("gcp/roleset/stuck", { project: "web", bindings: BOTH, token_scopes: SCOPE });
  const [email = ""] = made();
  faults.rejected = ["topics/other", 403];
  await untilDone(() => core.delete("gcp/roleset/stuck"));
  assert.deepEqual([made(), iam.rolesOf(email)[PLACE]], [[], undefined]);
});

for (const [kind, bindings, roles] of [
  ["corrected", PUBLISHER, { [PLACE]: ["roles/pubsub.publisher"] }],
  ["reverted", "", {}],
] as const)
  test(`${kind} bindings replace a rejected change of a static account`, async (t) => {
    const { core, faults, interrupt, untilDone } = await unreliable();
    t.after(() => stopped(core));
    const [path, email] = ["gcp/static-account/a", `${kind}@web.iam.gserviceaccount.com`];
    iam.accounts.add(email);
    await slowly(core, path, { service_account_email: email, token_scopes: SCOPE });
    await interrupt(path, { bindings: BOTH });
    iam.policies.delete(PLACE.replace("news", "other"));
    faults.rejected = ["topics/other", 403];
    await asTimePasses(core, 10, () => faults.rejections > 0);
    await setTimeout(200);
    await untilDone(() => core.post(path, { bindings }));
    await asTimePasses(core, 10, () => JSON.stringify(iam.rolesOf(email)) === JSON.stringify(roles));
    await untilDone(() => core.post(`${path}/rotate-key`, {}));
    assert.equal((await core.get(`${path}/token`)).status, 200);
  });

test("after an interrupted deletion, a token request says to repeat it", async (t) => {
  const { core, faults, untilDone } = await unreliable();
  t.after(() => stopped(core));
  const path = "gcp/static-account/a";
  await slowly(core, path, { service_account_email: ROBOT, token_scopes: SCOPE });
  faults.lost = "/keys";
  assert.equal((await whileTimePasses(core, () => core.delete(path))).status, 409);
  faults.lost = "";
  await asTimePasses(core, 10, async () => !(await core.get(path)).body.data.service_account_email);
  assert.match((await core.get(`${path}/token`)).errors.join(), /repeat that request/);
  await untilDone(() => core.delete(path));
});

test("a write that an interrupted change would undo is rejected", async (t) => {
  const { core, faults, interrupt } = await unreliable();
  t.after(() => stopped(core));
  const sent = { project: "web", bindings: PUBLISHER, token_scopes: SCOPE };
  for (const name of ["changed", "deleted"]) await slowly(core, `gcp/roleset/${name}`, sent);
  await interrupt("gcp/roleset/changed", { bindings: BOTH });
  assert.equal((await slowly(core, "gcp/roleset/changed", sent)).status, 503);
  faults.lost = "coffer-deleted-";
  assert.equal((await whileTimePasses(core, () => core.delete("gcp/roleset/deleted"))).status, 409);
  assert.match((await slowly(core, "gcp/roleset/deleted", sent)).errors.join(), /repeat its deletion/);
});

test("an unreadable policy does not keep the service accounts of a roleset alive", async (t) => {
  const { core, faults, untilDone } = await unreliable();
  t.after(() => stopped(core));
  const made = () => [...iam.accounts].filter((email) => email.startsWith("coffer-left-"));
  const [path, sent] = ["gcp/roleset/left", { project: "web", bindings: BOTH, token_scopes: SCOPE }];
  await slowly(core, path, sent);
  const [first = ""] = made();
  faults.rejected = ["topics/other", 403];
  assert.equal((await slowly(core, path, { bindings: PUBLISHER })).status, 204);
  await asTimePasses(core, 10, () => !iam.accounts.has(first));
  await untilDone(() => core.delete(path));
  assert.equal((await slowly(core, path, sent)).status, 400);
  assert.deepEqual(made(), []);
});

test("an unreadable policy does not keep the other roles and old keys of a static account", async (t) => {
  const { core, faults, untilDone } = await unreliable();
  t.after(() => stopped(core));
  const [path, email] = ["gcp/static-account/narrowed", "narrowed@web.iam.gserviceaccount.com"];
  iam.accounts.add(email);
  const keysBefore = iam.keys.size;
  const bindings = `${OTHER_PUBLISHER}\n${PUBLISHER}`;
  await slowly(core, path, { service_account_email: email, bindings, token_scopes: SCOPE });
  faults.rejected = ["topics/other", 403];
  await untilDone(() => core.post(path, { bindings: "" }));
  await untilDone(() => core.post(`${path}/rotate-key`, {}));
  await asTimePasses(core, 10, () => iam.keys.size === keysBefore + 1 && !iam.rolesOf(email)[PLACE]);
});
