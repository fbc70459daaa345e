// A plugin's writes commit separately, so a request that has waited is authorized again before it is sent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type DelegatedSteps, delegates, NOT_SENT } from "#sdk/logical/effects/delegated.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath } from "#sdk/logical/path.ts";
import { aCompany, done } from "../identity/stage/delegating-company.ts";

const CONCURRENT = 32;
const fields = { name: text("Name.") };

/** A plugin at `slow/`, and a user who may write to it. */
async function aPlugin(ask: DelegatedSteps<undefined, typeof fields, void>["ask"]) {
  const update = delegates({ ask, commitOutcome: () => undefined, withdraw: async () => {} });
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
  return { core, token: await user("olga", "slow") };
}

for (const isRevoked of [false, true]) {
  const outcome = isRevoked ? "is not sent after its token is revoked" : "is sent afterward";

  test(`a queued request ${outcome}`, async () => {
    const sent: string[] = [];
    const gate = Promise.withResolvers<void>();
    const { core, token } = await aPlugin((_, call) => {
      sent.push(call.fields.name ?? "");
      return gate.promise;
    });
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

  test(`a request that waits for the plugin to start ${outcome}`, async () => {
    let calls = 0;
    const started = Promise.withResolvers<typeof NOT_SENT>();
    const { core, token } = await aPlugin(() => (++calls === 1 ? started.promise : Promise.resolve()));
    const waiting = core.post("slow/waiting", {}, token);
    await core.until(() => calls === 1, "the request waits");
    if (isRevoked) await done(core.post("auth/token/revoke", { token }));
    started.resolve(NOT_SENT);
    assert.deepEqual([(await waiting).status, calls], isRevoked ? [403, 1] : [204, 2]);
  });
}
