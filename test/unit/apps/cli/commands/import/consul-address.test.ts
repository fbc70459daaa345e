import assert from "node:assert/strict";
import { test } from "node:test";
import { consulAddress } from "#apps/cli/commands/import/storages/consul-storage.ts";

const environment = { CONSUL_HTTP_SSL: "true", CONSUL_HTTP_ADDR: "http://127.0.0.1:8501" };
const addressWith = (settings: Record<string, string>): string =>
  consulAddress({ settings: new Map(Object.entries(settings)), environment, warn: () => {} });

test("CONSUL_HTTP_SSL overrides http:// in CONSUL_HTTP_ADDR", () => {
  assert.equal(addressWith({}), "https://127.0.0.1:8501");
});

test("CONSUL_HTTP_SSL does not override http:// in the configured address", () => {
  assert.equal(addressWith({ address: "http://127.0.0.1:8500" }), "http://127.0.0.1:8500");
});

test("the scheme does not override https:// in the address", () => {
  assert.equal(addressWith({ address: "https://127.0.0.1:8501", scheme: "http" }), "https://127.0.0.1:8501");
});
