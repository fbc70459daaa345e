// Users find their own secrets on the first screen, in whichever browser, and nobody else does.
import assert from "node:assert/strict";
import { test } from "node:test";
import { bookmarksPath } from "#core/identity/bookmarks-path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";
import { login, MOUNTS } from "./stage/identity-core.ts";

const PATH = "sys/internal/ui/bookmarks";

const coreWithPage = () =>
  aCore({
    engines: [
      loginEngine({ ann: {}, bob: {} }),
      { type: "system", kind: "secret", isBuiltIn: true, paths: [bookmarksPath], open: () => undefined },
    ],
    mounts: [...MOUNTS, { path: "sys/", type: "system" }],
  });

test("each person has pins of her own, which a later login finds again", async () => {
  const core = await coreWithPage();
  const { client_token: ann } = (await login(core, "ann")).auth;
  const { client_token: bob } = (await login(core, "bob")).auth;
  assert.deepEqual((await core.get(PATH, ann)).data, { pinned: [], recent: [] });
  await core.post(PATH, { pinned: ["secret/shop/mail, old"] }, ann);
  await core.post(PATH, { recent: ["secret/web"] }, ann);
  const { client_token: again } = (await login(core, "ann")).auth;
  const kept = { pinned: ["secret/shop/mail, old"], recent: ["secret/web"] };
  assert.deepEqual((await core.get(PATH, again)).data, kept);
  assert.deepEqual((await core.get(PATH, bob)).data, { pinned: [], recent: [] });
});

test("a token without a user keeps none, and nobody fills the storage with them", async () => {
  const core = await coreWithPage();
  for (const response of [await core.get(PATH), await core.post(PATH, { pinned: ["secret/a"] })]) {
    assert.equal(response.status, 400);
    assert.match(response.body.errors[0], /token with an entity/);
  }
  assert.equal((await core.get(PATH, null)).status, 403);
  const { client_token: ann } = (await login(core, "ann")).auth;
  assert.equal((await core.post(PATH, { pinned: ["a".repeat(20_000)] }, ann)).status, 400);
});
