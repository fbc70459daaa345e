// nomad passes the contract tests of all engines.
import { nomadEngine } from "#engines/nomad/nomad-engine.ts";
import { apiEverywhere } from "#test/core-harness/api-everywhere.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const access = { address: "https://nomad.example:4646", token: "own-token" };
const role = { policies: "reader" };
const made = { AccessorID: "made-accessor", SecretID: "made-token" };

runEngineContract({
  name: "nomad",
  engine: nomadEngine,
  mount: { path: "nomad/", type: "nomad" },
  egress: () => apiEverywhere(({ method }) => (method === "GET" ? [] : made)),
  samples: { ...access, ...role, name: "main", ttl: "1h" },
  async prepare(core) {
    await core.post("nomad/config/access", access);
    await core.post("nomad/config/lease", { ttl: "1h" });
    await core.post("nomad/role/main", role);
    await core.get("nomad/creds/main");
  },
});
