// Commands that the web UI shows must send what the form sends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asCommand, asCurl } from "#apps/ui/api/commands.ts";

test("a value that the CLI would read from a file or standard input is sent as JSON", () => {
  for (const description of ["@team", "-", "\\@team"]) {
    const command = asCommand({ method: "POST", path: "sys/mounts/a/tune", body: { description } });
    assert.equal(command, `printf %s '${JSON.stringify({ description })}' | vault write sys/mounts/a/tune -`);
  }
});

test("a query that the CLI would read from a file has no CLI command", () => {
  assert.equal(asCommand({ method: "GET", path: "sys/internal/ui/secrets", query: { text: "@team" } }), "");
});

test("a connection string is masked only if it contains a password", () => {
  const open = ["connection_url"];
  for (const form of [
    "postgres://u:PW@db/app",
    "u:PW@tcp(db)/",
    "host=db password=PW",
    "server=db;Pwd=PW",
    "u/PW@db/orcl",
    "host=db sslpassword=PW",
  ]) {
    const shown = (password: string): boolean => {
      const body = { connection_url: form.replace("PW", password) };
      return asCommand({ method: "POST", path: "database/config/a", body, open }).includes(password);
    };
    assert.deepEqual(["hunter2", "hun/t{e r", "{{password}}"].map(shown), [false, false, true], form);
  }
});

test("the values of a typed query are masked", () => {
  const request = {
    method: "GET",
    path: "auth/token/lookup",
    query: { token: "hunter2" },
    open: [],
  } as const;
  for (const command of [asCommand(request), asCurl(request)]) assert.match(command, /token=…/);
});

test("a private key in a field for certificates is masked", () => {
  const body = { pem_bundle: "-----BEGIN EC PRIVATE KEY-----" };
  const request = { method: "POST", path: "pki/issuers/import/cert", body, open: ["pem_bundle"] } as const;
  assert.doesNotMatch(asCommand(request), /PRIVATE/);
});
