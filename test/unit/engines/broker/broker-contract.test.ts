import { brokerEngine } from "#engines/broker/broker-engine.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";
import { done } from "./broker-stage.ts";

const TOKEN = "a-program";
/** Each certificate is another one: proxy.test.ts has them. */
const paths = brokerEngine.paths.filter(({ pattern }) => pattern !== "proxy/certificate");

runEngineContract({
  name: "broker",
  engine: { ...brokerEngine, paths },
  mount: { path: "broker/", type: "broker" },
  samples: {
    name: "github",
    hosts: ["api.github.com"],
    methods: ["GET", "POST"],
    paths: ["/user", "/repos/*"],
    source: "secret/data/github",
    placeholder: "ghp_InPlaceOfTheRealOne",
    approve: ["POST /repos/*/merges"],
    token: TOKEN,
    address: "127.0.0.1",
    host: "api.github.com",
    method: "POST",
    path: "/repos/a/merges",
    decision: "allow",
    accessor: "AccessorOfAProgram",
    uses: [{ service: "github", accessor: "AccessorOfAProgram", method: "GET", path: "/user" }],
  },
  async prepare(core) {
    await done(core.post("auth/token/create", { id: TOKEN }));
    const service = { hosts: "api.github.com", source: "secret/data/github", placeholder: "ghp_First" };
    await done(core.post("broker/services/github", { ...service, approve: "POST /repos/*" }));
    await done(core.get("broker/ca"));
    const use = { host: "api.github.com", path: "/user" };
    await done(core.post("broker/use/github", { ...use, method: "GET" }));
    await done(core.post("broker/use/github", { ...use, method: "POST", path: "/repos/a/merges" }));
  },
});
