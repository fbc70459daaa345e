// A write whose handler is still running does not commit after its caller loses access.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemPath, systemWrites } from "#core/model/system-path.ts";
import { systemEngine } from "#core/router/node-routes.ts";
import { revokePrefix } from "#core/state/revoked-paths.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aCompany, commit, done } from "../identity/stage/delegating-company.ts";

const record = jsonRecord<boolean>("slow", 1);

async function aSlowPath() {
  let meanwhile = (): unknown => undefined;
  const update = systemWrites(async ({ storage }) => {
    await meanwhile();
    meanwhile = () => undefined;
    storage.write(record, "slow", true);
    return undefined;
  });
  const company = await aCompany({
    engines: [systemEngine([systemPath({ pattern: "slow", summary: "Slow.", operations: { update } })])],
    mounts: [{ path: "sys/", type: "system" }],
  });
  await company.setPolicy("slow", 'path "sys/slow" { capabilities = ["update"] }');
  return {
    ...company,
    /** @param during runs while the handler waits @returns the status */
    async write(token: string, during: () => unknown): Promise<number> {
      meanwhile = during;
      return (await company.core.post("sys/slow", {}, token)).status;
    },
    revoke: (prefix: string) => commit(company.core, (one) => revokePrefix(one, "root", prefix)),
  };
}

type Company = Awaited<ReturnType<typeof aSlowPath>>;

/** Each token depends on a login below `auth/staff/login/olga`. */
const TOKENS: Readonly<Record<string, (company: Company) => Promise<string>>> = {
  "a service token": ({ user }) => user("olga", "slow"),
  "a batch token": ({ user }) => user("olga", "slow", { token_type: "batch" }),
  "a token's last use": ({ user }) => user("olga", "slow", { token_num_uses: 1 }),
  "a child token": async ({ user, child }) => child({}, await user("olga", "gives,slow")),
  async "a grant's recipient"({ user, ask, decide, dora }) {
    const id = await ask({ paths: "sys/slow", capabilities: "update" });
    await done(decide(await user("olga", "gives,slow"), id));
    return dora;
  },
};

for (const uses of [1, 5]) {
  test(`a slow write is denied after its token is revoked (num_uses=${uses})`, async () => {
    const { core, user, write } = await aSlowPath();
    const token = await user("olga", "slow", { token_num_uses: uses });
    assert.equal(await write(token, () => done(core.post("auth/token/revoke", { token }))), 403);
  });

  test(`a slow write is denied after its token's parent is revoked (num_uses=${uses})`, async () => {
    const { core, user, child, write } = await aSlowPath();
    const parent = await user("olga", "gives,slow");
    const token = await child({ num_uses: uses }, parent);
    assert.equal(await write(token, () => done(core.post("auth/token/revoke", { token: parent }))), 403);
  });
}

test("a slow write commits after another request has used up its token", async () => {
  const { core, user, write } = await aSlowPath();
  const token = await user("olga", "slow", { token_num_uses: 2 });
  assert.equal(await write(token, () => core.get("auth/token/lookup-self", token)), 204);
});

for (const [name, tokenOf] of Object.entries(TOKENS)) {
  test(`a slow write of ${name} is denied after its login's prefix is revoked`, async () => {
    const company = await aSlowPath();
    const token = await tokenOf(company);
    assert.equal(await company.write(token, () => company.revoke("auth/staff/login/olga/")), 403);
  });

  test(`a slow write of ${name} commits after another prefix is revoked`, async () => {
    const company = await aSlowPath();
    const token = await tokenOf(company);
    assert.equal(await company.write(token, () => company.revoke("auth/apps/")), 204);
  });
}
