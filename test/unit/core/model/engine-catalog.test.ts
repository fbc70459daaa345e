// Engines are loaded when a mount needs them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EngineCatalog } from "#core/model/engine-catalog.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";

test("an engine is loaded once, for the first mount that needs it, also by its former type", () => {
  let loads = 0;
  const load = () => {
    loads++;
    return kvEngine;
  };
  const catalog = new EngineCatalog();
  catalog.add([{ kind: "secret", type: "kv", formerType: "generic", load }]);
  assert.equal(loads, 0);
  assert.equal(catalog.get("secret/kv"), kvEngine);
  assert.equal(catalog.get("secret/kv"), kvEngine);
  assert.equal(loads, 1);
  assert.equal(catalog.get("secret/generic"), kvEngine);
  assert.equal(catalog.get("auth/kv"), undefined);
});
