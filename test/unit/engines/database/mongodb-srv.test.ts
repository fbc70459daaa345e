// How MongoDB's plugin reads an address, and classifies the failures of mongodb+srv.
import assert from "node:assert/strict";
import { promises as dns } from "node:dns";
import { test } from "node:test";
import { readDriverSettings } from "#engines/database/plugins/mongodb/driver-connection.ts";
import { mongodbPlugin } from "#engines/database/plugins/mongodb/mongodb-plugin.ts";
import { driverQuery } from "#engines/database/plugins/mongodb/url-options.ts";
import type { Line } from "#engines/database/plugins/plugin.ts";

function connect(query = ""): Promise<unknown> {
  const connection_url = `mongodb+srv://manager:secret@shop.example.test/admin${query}`;
  return mongodbPlugin.connect(mongodbPlugin.settingsOf({ connection_url }), "", {} as Line);
}

for (const [syscall, code] of [
  ["querySrv", "ESERVFAIL"],
  ["querySrv", "ENOTFOUND"],
  ["queryTxt", "ETIMEOUT"],
] as const) {
  test(`${syscall} ${code} is an outage`, async (t) => {
    t.mock.method(dns, "resolve", async (_name: string, type: string) => {
      if (type === "SRV" && syscall === "queryTxt") return [{ name: "db0.shop.example.test", port: 27_017 }];
      throw Object.assign(new Error(`${syscall} ${code}`), { syscall, code });
    });
    await assert.rejects(connect(), { name: "EgressError", failure: "unreachable" });
  });
}

test("an invalid option is a rejection", async (t) => {
  t.mock.method(dns, "resolve", async () => []);
  await assert.rejects(connect("?directConnection=true"), { name: "RejectedCallError" });
});

test("the TXT record's options apply", async (t) => {
  t.mock.method(dns, "resolve", async (_name: string, type: string) =>
    type === "SRV" ? [{ name: "db0.shop.example.test", port: 27_017 }] : [["authSource=users"]],
  );
  const url = "mongodb+srv://manager:secret@shop.example.test/app";
  assert.equal((await readDriverSettings({ url, options: {} })).credentials?.source, "users");
});

test("compressors never reach the driver, which lacks some", () => {
  assert.equal(driverQuery("compressors=snappy&w=1"), "w=1");
});
