import { radiusEngine } from "#auth/radius/radius-engine.ts";
import type { DatagramExchange } from "#sdk/logical/egress.ts";
import { FakeEgress } from "#test/core-harness/fake-egress.ts";
import { radiusResponse } from "#test/radius/radius-response.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { host: "127.0.0.1", port: 1, secret: "s" };

runEngineContract({
  name: "radius",
  engine: radiusEngine,
  mount: { path: "auth/radius/", type: "radius" },
  // Every password is right; nothing leaves the process.
  egress: () =>
    Object.assign(new FakeEgress(() => ({})), {
      exchangeDatagrams: async ({ message }: DatagramExchange) =>
        radiusResponse(message, { secret: config.secret }),
    }),
  samples: { ...config, name: "ann", username: "ann", password: "pw", policies: "a" },
  async prepare(core) {
    await core.post("auth/radius/config", config);
    await core.post("auth/radius/users/ann", { policies: "a" });
  },
});
