// consul passes the contract tests of all engines.
import { consulEngine } from "#engines/consul/consul-engine.ts";
import { apiEverywhere } from "#test/core-harness/api-everywhere.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const access = { address: "consul.example:8501", scheme: "https", token: "own-token" };
const role = { consul_policies: "reader" };

runEngineContract({
  name: "consul",
  engine: consulEngine,
  mount: { path: "consul/", type: "consul" },
  egress: () => apiEverywhere(({ method }) => (method === "GET" ? undefined : { SecretID: "made-token" })),
  samples: { ...access, ...role, name: "main", ttl: "1h" },
  async prepare(core) {
    await core.post("consul/config/access", access);
    await core.post("consul/roles/main", role);
    await core.get("consul/creds/main");
  },
});
