import { radiusEngine } from "#auth/radius/radius-engine.ts";
import type { DatagramExchange } from "#sdk/logical/outside.ts";
import { FakeOutside } from "#test/core-harness/fake-outside.ts";
import { radiusAnswer } from "#test/radius/radius-answer.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { host: "127.0.0.1", port: 1, secret: "s" };

runEngineContract({
  name: "radius",
  engine: radiusEngine,
  mount: { path: "auth/radius/", type: "radius" },
  // Every password is right; nothing leaves the process.
  outside: () =>
    Object.assign(new FakeOutside(() => ({})), {
      exchangeDatagrams: async ({ message }: DatagramExchange) =>
        radiusAnswer(message, { secret: config.secret }),
    }),
  samples: { ...config, name: "ann", username: "ann", password: "pw", policies: "a" },
  async prepare(core) {
    await core.post("auth/radius/config", config);
    await core.post("auth/radius/users/ann", { policies: "a" });
  },
});
