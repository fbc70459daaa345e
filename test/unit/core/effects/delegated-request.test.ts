// A plugin's writes commit separately, so a request that has waited is authorized again before it is sent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { delegates } from "#sdk/logical/effects/delegated.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath } from "#sdk/logical/path.ts";
import { aCompany, done } from "../identity/stage/delegating-company.ts";

const CONCURRENT = 32;
const fields = { name: text("Name.") };

for (const isRevoked of [false, true])
  test(`a queued request ${isRevoked ? "is not sent after its token is revoked" : "is sent in its turn"}`, async () => {
    const sent: string[] = [];
    const gate = Promise.withResolvers<void>();
    const update = delegates<undefined, typeof fields, void>({
      ask(_, call) {
        sent.push(call.fields.name ?? "");
        return gate.promise;
      },
      commitOutcome: () => undefined,
      withdraw: async () => {},
    });
    const path = definePath<undefined>()(fields, {
      pattern: ":name",
      summary: "Wait.",
      operations: { update },
    });
    const { core, setPolicy, user } = await aCompany({
      engines: [
        defineEngine<undefined>({ type: "slow", kind: "secret", paths: [path], open: () => undefined }),
      ],
      mounts: [{ path: "slow/", type: "slow" }],
    });
    await setPolicy("slow", 'path "slow/*" { capabilities = ["update"] }');
    const token = await user("olga", "slow");
    const running = Array.from({ length: CONCURRENT }, () => core.post("slow/first", {}));
    await core.until(() => sent.length === CONCURRENT, "the mount is busy");
    const queued = core.post("slow/queued", {}, token);
    await done(core.post("secret/committed-later", { a: "b" }));
    if (isRevoked) await done(core.post("auth/token/revoke", { token }));
    gate.resolve();
    await Promise.all(running);
    assert.deepEqual(
      [(await queued).status, sent.includes("queued")],
      isRevoked ? [403, false] : [204, true],
    );
  });
