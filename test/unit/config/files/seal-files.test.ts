import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { lines, MINIMAL } from "../decide.ts";
import { load, rejection } from "./load.ts";

describe("files of seals", () => {
  const KEY = "ab".repeat(32);
  const sealed = (body: string): string => `${MINIMAL}seal ${body}`;

  test("a static key must be there and be a key", () => {
    const content = sealed('"static" { current_key = "file:///k" current_key_id = "a" }');
    const files = { "/etc/a.hcl": { content } };
    assert.ok(load({ ...files, "/k": { content: KEY } }).config);
    assert.match(rejection(files), /a\.hcl:3: seal\.static\.current_key: names a file that does not exist$/);
    assert.match(rejection({ ...files, "/k": { content: "short" } }), /does not contain 32 bytes/);
    const { config, warnings } = load({ ...files, "/k": { content: KEY, mode: 0o604 } });
    assert.ok(config);
    assert.match(lines(warnings).join(), /all users of this machine can read \(mode 0604\)/);
  });

  test("a token file may come later, and one that is open to everyone warns", () => {
    const content = sealed('"transit" { address = "https://p:1" key_name = "k" token_file = "/t" }');
    const files = { "/etc/a.hcl": { content } };
    assert.ok(load(files).config);
    assert.ok(load({ ...files, "/t": { content: "x" } }).config);
    const { config, warnings } = load({ ...files, "/t": { content: "x", mode: 0o666 } });
    assert.ok(config);
    assert.match(
      lines(warnings).join(),
      /seal\.transit\.token_file: names a file that all users of this machine can read and change/,
    );
  });
});
