// rabbitmq passes the contract tests of all engines. Answers of two cores are compared, so passwords are not random here.
import { rabbitmqEngine } from "#engines/rabbitmq/rabbitmq-engine.ts";
import { apiEverywhere } from "#test/core-harness/api-everywhere.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const connection = {
  connection_uri: "http://rabbitmq.example:15672",
  username: "admin",
  password: "root-pw",
  username_template: "{{uuid}}",
};
const role = { tags: "monitoring" };

const open: typeof rabbitmqEngine.open = (context) =>
  rabbitmqEngine.open({ ...context, makePassword: () => "made-pw" });

runEngineContract({
  name: "rabbitmq",
  engine: { ...rabbitmqEngine, open },
  mount: { path: "rabbitmq/", type: "rabbitmq" },
  egress: () => apiEverywhere(({ method }) => (method === "GET" ? undefined : {})),
  samples: { ...connection, ...role, name: "main", ttl: "1h", max_ttl: "2h" },
  async prepare(core) {
    await core.post("rabbitmq/config/connection", connection);
    await core.post("rabbitmq/config/lease", { ttl: "1h", max_ttl: "2h" });
    await core.post("rabbitmq/roles/main", role);
    await core.get("rabbitmq/creds/main");
  },
});
