// Logins with certificates over real TLS, by the vault command and by a proxy that ends TLS.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { runInShell } from "#test/tour/run-tour.ts";
import { foreignTool } from "./foreign-tool.ts";

const ROOT = join(import.meta.dirname, "../..");
const openssl = foreignTool("openssl", ["version"]);
const BEHIND_PROXY = `
  x_forwarded_for_authorized_addrs            = "127.0.0.1"
  x_forwarded_for_reject_not_present          = false
  x_forwarded_for_client_cert_header          = "X-Forwarded-Tls-Client-Cert"
  x_forwarded_for_client_cert_header_decoders = "URL,PEM"
`;

test("the manual's example works, and so do CAs between and a proxy's header", {
  skip: openssl.skip,
}, async () => {
  await using server = await UnsealedServer.start({ listener: BEHIND_PROXY });
  const { address, caFile, folder } = server.process;
  const environment = `export PATH=${ROOT}/bin:$PATH VAULT_ADDR=${address} VAULT_CACERT=${caFile}`;
  const run = (commands: string) => runInShell(`${environment}\n${commands}`, folder);
  const [, example] =
    /```sh\n(openssl[\s\S]*?)\n```/.exec(readFileSync(join(ROOT, "docs/auth/cert.md"), "utf8")) ?? [];
  const printed = run(`export VAULT_TOKEN=${server.rootToken}\n${example}`);
  assert.match(printed, /^token_meta_common_name +web$/m);
  assert.match(run("vault token renew -client-cert=web.pem -client-key=web.key"), /^token +hvs\./m);
  assert.throws(() => run("vault token renew"), /client certificate must be supplied/);

  const root = await TestAuthority.root("CN=shop");
  const dates = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };
  const between = await root.issue({ subject: "CN=between", isCa: true, ...dates });
  const client = await new TestAuthority("CN=between", between).issue({ subject: "CN=db", ...dates });
  const certificate = root.own.pem;
  (await server.root.put("/v1/auth/cert/certs/db", { certificate })).expect(204);
  writeFileSync(join(folder, "chain.pem"), `${client.pem}\n${between.pem}\n`);
  writeFileSync(join(folder, "db.key"), client.keyPem);
  const login = "vault login -no-store -method=cert -client-cert=chain.pem -client-key=db.key name=db";
  assert.match(run(login), /^token_meta_common_name +db$/m);

  const direct = await root.issue({ subject: "CN=far", ...dates });
  const { auth } = (
    await server.anybody.send({
      method: "POST",
      path: "/v1/auth/cert/login",
      headers: {
        "X-Forwarded-For": "203.0.113.7",
        "X-Forwarded-Tls-Client-Cert": encodeURIComponent(direct.pem),
      },
    })
  ).expect(200).json;
  assert.equal(auth.metadata.common_name, "far");
});
