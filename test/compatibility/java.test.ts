// Runs the Java examples of the applications page, and checks what it says about failures.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { ROLE } from "#test/databases/postgresql-core.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { foreignTool, runTool } from "./foreign-tool.ts";

const page = readFileSync(join(import.meta.dirname, "../../docs/integrate/applications.md"), "utf8");
const [DRIVER = "", SPRING = ""] = Array.from(page.matchAll(/```java\n(.*?)```/gs), ([, code]) => code);
const SPRING_PACKAGES = ["", ".authentication", ".client", ".core", ".core.lease", ".support"].map(
  (name) => `org.springframework.vault${name}`,
);
const TEMPLATE = `var vault = new VaultTemplate(VaultEndpoint.from(System.getenv("VAULT_ADDR")),
  new org.springframework.http.client.SimpleClientHttpRequestFactory(),
  new SimpleSessionManager(new TokenAuthentication(System.getenv("ROOT_TOKEN"))));`;

describe("Java clients", { skip: foreignTool("mvn").skip || postgresqlMissing() }, () => {
  let folder: string;
  let server: UnsealedServer;
  const put = async (path: string, body: object) =>
    assert.ok((await server.root.put(`/v1/${path}`, body)).status < 300, path);
  // Fails the first renewal of each lease, and returns the status that a path ends with.
  const renewed = new Set<string>();
  const gateway = createServer(async (incoming, outgoing) => {
    const { url = "", method, headers } = incoming;
    const body = Buffer.concat(await incoming.toArray());
    let status = /\/(\d{3})$/.exec(url)?.[1];
    if (url.endsWith("/renew") && !renewed.has(String(body))) {
      renewed.add(String(body));
      status = "409";
    }
    if (status)
      outgoing.writeHead(Number(status), { "content-type": "application/json" }).end('{"errors":["failed"]}');
    else
      request(server.process.address + url, { method, headers }, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
      ).end(body);
  });

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "coffer-java-"));
    writeFileSync(join(folder, "pom.xml"), readFileSync(join(import.meta.dirname, "java/pom.xml")));
    await runTool("mvn", ["-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=."], {
      cwd: folder,
    });
    server = await UnsealedServer.start({ tls: false, listener: "overload_as_503 = true" });
    await once(gateway.listen(0, "127.0.0.1"), "listening");
  });
  after(async () => {
    gateway.close();
    await server[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  function run(packages: readonly string[], code: string): Promise<string> {
    const imports = packages.map((name) => `import ${name}.*;`).join("\n");
    const main = `public static void main(String[] words) throws Exception {\n${code}\nSystem.exit(0); }`;
    writeFileSync(join(folder, "Main.java"), `${imports}\npublic class Main { ${main} }`);
    const VAULT_ADDR = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}`;
    const env = { VAULT_ADDR, ROOT_TOKEN: server.rootToken, ROLE_ID: "role", SECRET_ID: "secret" };
    return runTool("java", ["-cp", "*", "Main.java"], { cwd: folder, env });
  }

  const outcomes = (client: string, ...names: string[]) =>
    names
      .flatMap((name) => [`read("secret/${name}")`, `write("secret/${name}", java.util.Map.of("a", "b"))`])
      .map(
        (call) =>
          `try { ${client}.${call}; System.out.print(" returns"); } catch (VaultException e) { System.out.print(" throws"); }`,
      )
      .join("\n");

  test("vault-java-driver reads a secret, hides 4xx, and throws with overload_as_503", async () => {
    await put("sys/mounts/secret", { type: "kv-v2" });
    await put("secret/data/invoices/db", { data: { password: "s3cret" } });
    await put("sys/policies/acl/app", { policy: 'path "secret/*" { capabilities = ["read"] }' });
    await put("sys/auth/approle", { type: "approle" });
    await put("auth/approle/role/app", { token_policies: "app", role_id: "role" });
    await put("auth/approle/role/app/custom-secret-id", { secret_id: "secret" });
    await put("sys/quotas/rate-limit/one", { path: "secret/", rate: 1, interval: "1h" });
    const code = `${DRIVER} System.out.print(password); ${outcomes("vault.logical()", "409", "423", "429", "limited")}`;
    assert.equal(
      await run(["io.github.jopenlibs.vault"], code),
      `s3cret${" returns".repeat(6)} throws throws`,
    );
  });

  test("Spring Vault throws for each failure", async () => {
    const code = TEMPLATE + outcomes("vault", "409", "423", "429", "503");
    assert.equal(await run(SPRING_PACKAGES, code), " throws".repeat(8));
  });

  test("a Spring Vault lease survives a failed renewal only with both settings", async () => {
    await using database = await Postgresql.start();
    await put("sys/mounts/database", { type: "database" });
    await put("database/config/pg", { ...database.config, allowed_roles: "*" });
    const [retain, early] = SPRING.split("\n");
    const roles = Object.entries({ both: SPRING, retain, early });
    for (const [name] of roles) await put(`database/roles/${name}`, { ...ROLE, default_ttl: "16s" });
    const containers = roles.map(
      ([name, settings]) => `{
        var container = new SecretLeaseContainer(vault);
        container.setMinRenewal(java.time.Duration.ofSeconds(1));
        container.setExpiryThreshold(ttl.dividedBy(4));
        ${settings}
        container.requestRenewableSecret("database/creds/${name}");
        container.afterPropertiesSet();
        container.start();
      }`,
    );
    const code = `${TEMPLATE} var ttl = java.time.Duration.ofSeconds(16); ${containers.join("\n")}
      while (vault.list("sys/leases/lookup/database/creds/").size() > 1) Thread.sleep(200);
      System.out.print(vault.list("sys/leases/lookup/database/creds/"));`;
    assert.equal(await run(SPRING_PACKAGES, code), "[both/]");
    assert.equal(renewed.size, roles.length);
  });
});
