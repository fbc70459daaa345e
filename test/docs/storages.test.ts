// The storage blocks of docs/operate/storage-backends.md are configurations that a server accepts.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { decide, lines } from "../unit/config/decide.ts";

const page = readFileSync("docs/operate/storage-backends.md", "utf8");
/** The page says that the keys of a bucket may come from there. */
const environment = { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "key" };
const blocks = Array.from(page.matchAll(/^```hcl\n(storage "(\w+)".*?)^```$/gms));

for (const [, block = "", type] of blocks)
  test(`storage "${type}"`, () => {
    const { config, errors } = decide(`${block}listener "tcp" { tls_disable = true }`, { environment });
    assert.deepEqual(lines(errors), []);
    assert.equal(config?.storage.sharedStore?.kind, type);
  });

test("the page shows each storage that nodes can share", () => {
  assert.deepEqual(
    blocks.map(([, , type]) => type),
    ["postgresql", "mysql", "etcd", "consul", "s3", "dynamodb", "gcs", "azure"],
  );
});
