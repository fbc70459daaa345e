import { oktaEngine } from "#auth/okta/okta-engine.ts";
import { FakeEgress } from "#test/core-harness/fake-egress.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { org_name: "acme", base_url: "http://127.0.0.1:1", api_token: "t" };

/** Every password is right; nothing leaves the process. */
function respond(path: string): unknown {
  return path === "/api/v1/authn"
    ? { status: "SUCCESS", _embedded: { user: { id: "u" } } }
    : [{ profile: { name: "dev" } }];
}

runEngineContract({
  name: "okta",
  engine: oktaEngine,
  mount: { path: "auth/okta/", type: "okta" },
  egress: () => new FakeEgress(respond),
  samples: {
    ...config,
    name: "ann",
    username: "ann",
    password: "pw",
    policies: "a",
    provider: "OKTA",
    nonce: "n",
  },
  async prepare(core) {
    await core.post("auth/okta/config", config);
    await core.post("auth/okta/groups/ann", { policies: "a" });
    await core.post("auth/okta/users/ann", { policies: "a" });
  },
});
