import assert from "node:assert/strict";
import { githubEngine } from "#auth/github/github-engine.ts";
import { FakeEgress } from "#test/core-harness/fake-egress.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const organization = { id: 7, login: "acme" };
const config = { organization: "acme", organization_id: 7, base_url: "http://127.0.0.1:1" };

/** Every token is Ann's; nothing leaves the process. */
function respond(path: string): unknown {
  if (path === "/user") return { login: "ann" };
  if (path === "/user/orgs") return [organization];
  if (path === "/user/teams") return [{ name: "dev", slug: "dev", organization }];
  return path.startsWith("/orgs/") ? organization : assert.fail(path);
}

runEngineContract({
  name: "github",
  engine: githubEngine,
  mount: { path: "auth/github/", type: "github" },
  egress: () => new FakeEgress(respond),
  samples: { ...config, key: "dev", value: "a", token: "t", token_policies: "a" },
  async prepare(core) {
    await core.post("auth/github/config", config);
    await core.post("auth/github/map/teams/dev", { value: "a" });
    await core.post("auth/github/map/users/dev", { value: "a" });
  },
});
