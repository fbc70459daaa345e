import { configEngine } from "#engines/config/config-engine.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";
import { CONFIG_MOUNT } from "./config-stage.ts";

runEngineContract({
  name: "config",
  engine: configEngine,
  mount: CONFIG_MOUNT,
  samples: {
    application: "shop",
    cluster: "default",
    namespace: "application",
    item: "db.url",
    key: "web",
    number: 1,
    env: "DEV",
    name: "settings",
    items: { "db.url": "postgres://db/shop" },
    value: "postgres://db/shop",
    description: "The web shop",
    policies: ["shop"],
    comment: "First settings",
    title: "1.0",
    limit: 10,
    public: true,
  },
  async prepare(core) {
    await core.post("config/apps/shop");
    await core.post("config/access-keys/shop/web", { policies: ["shop"] });
    await core.post("config/namespaces/shop/application", { public: true });
    for (const url of ["postgres://a", "postgres://b"]) {
      await core.post("config/draft/shop/default/application", { items: { "db.url": url } });
      await core.post("config/releases/shop/default/application", {});
    }
    await core.post("config/releases/shop/default/application", { labels: ["first"] });
    await core.post("config/items/shop/default/application/size", { value: "10" });
  },
});
