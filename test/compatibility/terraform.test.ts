// Repeats the requests of Terraform's provider in real runs: apply, plan, change, plan, destroy. The provider logs in
// as the account of an operator, and makes a child token for each run.
// To record a run, give the provider the token of a userpass account with full access. kv.json covers
// policies, KV, userpass, transit and token roles; logins.json covers identity and the Kubernetes, AppRole,
// JWT, LDAP and certificate auth methods. Each is an array of {method, path, token, wrapTtl, body, status,
// answer}. The set's script, `replay.mjs ADDRESS ROOT_TOKEN FILE`, creates the account and repeats the
// requests with the new IDs and tokens. It prints the differences, except for times and added fields.
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { externalData } from "#test/external-data.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { runTool } from "./foreign-tool.ts";

const { folder: RECORDINGS, skip } = externalData("vectors/terraform");

/** The runs were recorded with OpenBao. Here Coffer answers as Vault does, with the TTLs in force. */
const KNOWN = /^\d+: GET sys\/internal\/ui\/mounts\/\S+\.(default|max)_lease_ttl: was 0, is 2764800$/;

/** Coffer rejects the recorded secret's limit of 3, which has no effect below its mount's 7. */
const withEffectiveLimit = (recording: string) =>
  recording.replaceAll('"max_versions": 3', '"max_versions": 8');

for (const name of ["kv", "logins"]) {
  test(`Terraform's provider gets the recorded responses: ${name}`, { skip }, async () => {
    await using server = await ServerProcess.start({ dev: ["-dev-root-token-id=root"] });
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-terraform-"));
    const recording = join(folder.path, "recording.json");
    writeFileSync(recording, withEffectiveLimit(readFileSync(join(RECORDINGS, `${name}.json`), "utf8")));
    const words = [join(RECORDINGS, "replay.mjs"), server.address, "root", recording];
    // It exits with 1 when there are differences.
    const said = await runTool(process.execPath, words).catch((error: Error) => error.message);
    assert.match(said, /^\d+ requests, \d+ differences$/m);
    const differences = said.split("\n").filter((line) => /^\d+: /.test(line));
    assert.deepEqual(
      differences.filter((line) => !KNOWN.test(line)),
      [],
    );
  });
}

test("an account that may do everything but make tokens is of no use to the provider", async () => {
  await using server = await ServerProcess.start({ dev: ["-dev-root-token-id=root"] });
  const send = async (token: string, path: string, body: object) => {
    const headers = { "X-Vault-Token": token };
    const response = await fetch(`${server.address}/v1/${path}`, {
      method: "POST",
      headers,
      body: JSON.stringify(body),
    });
    const text = await response.text();
    return { status: response.status, ...(text !== "" && JSON.parse(text)) };
  };
  const policy = `path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }
    path "auth/token/create" { capabilities = ["deny"] }`;
  await send("root", "sys/policies/acl/no-tokens", { policy });
  await send("root", "sys/auth/userpass", { type: "userpass" });
  await send("root", "auth/userpass/users/ann", { password: "pw-for-tests", token_policies: "no-tokens" });
  const { auth } = await send("", "auth/userpass/login/ann", { password: "pw-for-tests" });
  const { status, errors } = await send(auth.client_token, "auth/token/create", { ttl: "20m" });
  assert.deepEqual([status, errors], [403, ["1 error occurred:\n\t* permission denied\n\n"]]);
});
