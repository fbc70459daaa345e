import assert from "node:assert/strict";
import { test } from "node:test";
import { done, withRole } from "./pki-stage.ts";

const range = (length: number, make: (at: number) => string): string[] =>
  Array.from({ length }, (_, at) => make(at));
const common_name = "www.example.org";

test("5,000 names are checked against 2,000 domains, and more are rejected by naming the limit", async () => {
  const core = await withRole({ allowed_domains: [...range(2000, (at) => `d${at}.test`), "example.org"] });
  const alt_names = range(5000, (at) => `h${at}.example.org`);
  await done(core.post("pki/issue/web", { common_name, alt_names }));
  const { status, errors } = await core.post("pki/issue/web", {
    common_name,
    alt_names,
    ip_sans: "192.0.2.1",
  });
  assert.equal(status, 400);
  assert.match(errors.join(), /5001 subject alternative names .* limit of 5000/);
});

test("names above the total size are rejected by naming the limit", async () => {
  const core = await withRole({ allowed_uri_sans: "*" });
  const uri_sans = range(2, (at) => `spiffe://${at}/${"a".repeat(600_000)}`);
  assert.match((await core.post("pki/issue/web", { common_name, uri_sans })).errors.join(), /limit of 1 MiB/);
});

const globs = range(2000, (at) => `*x${at}y*`);
const COSTLY = {
  allowed_domains: { alt_names: range(2000, (at) => `x1999y.h${at}.test`) },
  allowed_uri_sans: { uri_sans: range(2000, (at) => `spiffe://x1999y/${at}`) },
  allowed_user_ids: { user_ids: range(2000, (at) => `x1999y${at}`) },
};

for (const [rule, names] of Object.entries(COSTLY)) {
  test(`matching many names against many globs in ${rule} stops at the step limit`, async () => {
    const core = await withRole({ allow_glob_domains: true, [rule]: [...globs, "example.org"] });
    const { errors } = await core.post("pki/issue/web", { common_name, ...names });
    assert.match(errors.join(), new RegExp(`the role's ${rule} exceeds the limit of 30000000 steps`));
  });
}

test("a CA with too many subject values or name constraints is rejected by naming the limit", async () => {
  const core = await withRole();
  const generate = async (body: object) =>
    (await core.post("below/root/generate/internal", { common_name, key_type: "ec", ...body })).errors.join();
  assert.match(await generate({ ou: range(10_000, String).join() }), /subject exceeds the limit of 10000/);
  const ou = range(2, (at) => String(at).repeat(600_000));
  assert.match(await generate({ ou }), /subject exceeds the limit of 1 MiB/);
  assert.match(await generate({ excluded_dns_domains: range(2001, String) }), /limit of 2000 names/);
});
