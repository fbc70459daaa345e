// Programs that people use, unmodified, with placeholders in their environment, and APIs that accept nothing
// but the real credential.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { createSecureContext } from "node:tls";
import { BrokerProxy } from "#apps/broker/broker-proxy.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import { javaTrustStore } from "#apps/broker/program/java-trust-store.ts";
import { programEnvironment } from "#apps/broker/program/program-environment.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { createCa, issueCertificate } from "#lib/crypto/own-authority.ts";
import { Moto, motoMissing } from "#test/aws/moto.ts";
import { aService, FakeBrokerCluster, SECRET } from "#test/broker/fake-broker-cluster.ts";
import { gitHost } from "#test/broker/git-host.ts";
import { type Host, LittleInternet } from "#test/broker/little-internet.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { foreignTool, runTool } from "./foreign-tool.ts";

const TOKEN = "hvs.program";
const GH = join(homedir(), ".cache/coffer-tests/gh/bin/gh");

const github: Host = ({ headers, url }, outgoing) => {
  const isKnown = [`Bearer ${SECRET}`, `token ${SECRET}`].includes(String(headers.authorization));
  outgoing.writeHead(isKnown ? 200 : 401, { "content-type": "application/json" });
  outgoing.end(JSON.stringify(isKnown ? { login: "octo", url } : { message: "Bad credentials" }));
};

const npmRegistry: Host = ({ headers }, outgoing) => {
  const isKnown = headers.authorization === `Bearer ${SECRET}`;
  outgoing.writeHead(isKnown ? 200 : 401, { "content-type": "application/json" });
  const version = { name: "@coffer/inside", version: "1.2.3" };
  outgoing.end(
    JSON.stringify({ ...version, "dist-tags": { latest: "1.2.3" }, versions: { "1.2.3": version } }),
  );
};

const pythonIndex: Host = ({ headers }, outgoing) => {
  const isKnown = headers.authorization === `Basic ${btoa(`__token__:${SECRET}`)}`;
  outgoing.writeHead(isKnown ? 200 : 401, { "content-type": "text/html" });
  outgoing.end('<a href="/inside-1.2.3.tar.gz">inside-1.2.3.tar.gz</a>');
};

describe("with placeholders alone", () => {
  const stack = new AsyncDisposableStack();
  let folder = "";
  let env: Readonly<Record<string, string>> = {};

  before(async () => {
    folder = stack.adopt(mkdtempSync(join(tmpdir(), "coffer-programs-")), (path) =>
      rmSync(path, { recursive: true }),
    );
    const moto = motoMissing() === false ? stack.use(await Moto.start()) : undefined;
    const hosts = {
      "api.github.com": github,
      "github.com": gitHost(folder, SECRET),
      "registry.npmjs.org": npmRegistry,
      "pypi.org": pythonIndex,
      ...(moto && { "s3.amazonaws.com": Number(new URL(moto.origin).port) }),
      ...(moto && { "sts.amazonaws.com": Number(new URL(moto.origin).port) }),
    };
    const internet = stack.use(await LittleInternet.start({ hosts }));
    const cluster = new FakeBrokerCluster(await TestAuthority.root("CN=broker"));
    // Python checks certificates strictly, so the programs get the same kind as from the engine.
    const ca = await createCa("Coffer broker");
    cluster.secureContext = async (host) => {
      const { certificatePem, keyPem } = await issueCertificate(ca, { names: [host], addresses: [] });
      return createSecureContext({ cert: certificatePem, key: keyPem });
    };
    const services = [
      aService({ hosts: ["api.github.com", "github.com"] }),
      aService({ name: "npm", hosts: ["registry.npmjs.org"] }),
      aService({ name: "pypi", hosts: ["pypi.org"], place: "basic", username: "__token__" }),
      aService({
        name: "aws",
        hosts: ["*.amazonaws.com"],
        place: "aws",
        placeholder: "AKIAPLACEHOLDER00000",
      }),
    ];
    for (const { name } of services) cluster.credentials.set(name, SECRET);
    const { id, secret } = moto?.admin ?? { id: "", secret: "" };
    cluster.credentials.set("aws", { accessKeyId: id, secretAccessKey: secret, sessionToken: undefined });
    cluster.programs.set(TOKEN, services);
    const proxies = { http: internet.proxy, https: internet.proxy };
    const origins = new Origins({ furtherCa: internet.authority.own.pem, proxy: proxies });
    stack.defer(() => origins.close());
    const place = { host: "127.0.0.1", port: 0 };
    const logger = SILENT_LOGGER;
    const proxy = new BrokerProxy({ ...place, cluster, origins, otherHosts: "none", logger, token: TOKEN });
    const port = await proxy.listen();
    stack.defer(() => proxy.close());
    const pem = ca.certificatePem;
    const files = { caFile: join(folder, "ca.pem"), javaTrustStore: join(folder, "ca.jks") };
    writeFileSync(files.caFile, pem);
    writeFileSync(files.javaTrustStore, javaTrustStore(pem));
    const variables = [
      ["GITHUB_TOKEN", "GH_TOKEN"],
      ["NPM_TOKEN"],
      ["PIP_TOKEN"],
      ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"],
    ];
    const usable = services.map((service, at) => ({ ...service, variables: variables[at] ?? [] }));
    const home = {
      PATH: process.env.PATH,
      HOME: folder,
      AWS_REGION: "us-east-1",
      // Tests say "off" for servers, which AWS' command line takes for an address.
      AWS_EC2_METADATA_SERVICE_ENDPOINT: undefined,
      GOCACHE: join(homedir(), ".cache/go-build"),
    };
    env = programEnvironment(home, usable, { port, ...files }) as Readonly<Record<string, string>>;
    mkdirSync(join(folder, "work"));
  });
  after(() => stack[Symbol.asyncDispose]());

  const runs = (name: string, args: readonly string[]) =>
    runTool(name, args, { env, cwd: join(folder, "work") });
  const inShell = (line: string) => runs("sh", ["-c", line]);
  const program = (name: string, text: string): string => {
    const path = join(folder, name);
    writeFileSync(path, text);
    return path;
  };
  const URL_OF_USER = "https://api.github.com/user";

  test("curl gets an answer", foreignTool("curl"), async () => {
    assert.match(await inShell(`curl -sS -H "Authorization: Bearer $GITHUB_TOKEN" ${URL_OF_USER}`), /octo/);
  });

  test(
    "git clones, commits and pushes, also where the repository names SSH",
    foreignTool("git"),
    async () => {
      await inShell(`git init -q --bare ${folder}/demo.git && git clone -q git@github.com:demo.git && cd demo &&
      git -c user.name=p -c user.email=p@example.com commit -q --allow-empty -m "Made without a token" && git push -q origin HEAD:main`);
      assert.match(await inShell(`git -C ${folder}/demo.git log --format=%s main`), /Made without a token/);
    },
  );

  test("gh asks GitHub's API", foreignTool(GH), async () => {
    assert.equal((await runs(GH, ["api", "user", "--jq", ".login"])).trim(), "octo");
  });

  test("npm reads a private package", foreignTool("npm"), async () => {
    assert.match(await runs("npm", ["view", "@coffer/inside", "version"]), /1\.2\.3/);
  });

  test("pip reads a private index", foreignTool("python3"), async () => {
    const index = '--index-url "https://__token__:$PIP_TOKEN@pypi.org/simple"';
    assert.match(await inShell(`python3 -m pip index versions inside ${index}`), /1\.2\.3/);
  });

  test("Python's standard library gets an answer", foreignTool("python3"), async () => {
    const text = `import os, urllib.request as r
q = r.Request("${URL_OF_USER}", headers={"Authorization": "Bearer " + os.environ["GITHUB_TOKEN"]})
print(r.urlopen(q).read().decode())`;
    assert.match(await runs("python3", [program("get.py", text)]), /octo/);
  });

  test("Node's fetch gets an answer", async () => {
    const text = `const headers = { authorization: "Bearer " + process.env.GITHUB_TOKEN };
console.log(await (await fetch("${URL_OF_USER}", { headers })).text());`;
    assert.match(await runs(process.execPath, [program("get.mjs", text)]), /octo/);
  });

  test("Go's standard library gets an answer", foreignTool("go", ["version"]), async () => {
    const text = `package main
import ("fmt"; "io"; "net/http"; "os")
func main() {
  q, _ := http.NewRequest("GET", "${URL_OF_USER}", nil)
  q.Header.Set("Authorization", "Bearer " + os.Getenv("GITHUB_TOKEN"))
  r, err := http.DefaultClient.Do(q)
  if err != nil { panic(err) }
  b, _ := io.ReadAll(r.Body)
  fmt.Println(r.Proto, string(b))
}`;
    assert.match(await runs("go", ["run", program("get.go", text)]), /HTTP\/2.*octo/);
  });

  test("Java, which sends no token to a proxy, gets an answer", foreignTool("java"), async () => {
    const text = `import java.net.*; import java.net.http.*;
class Get { public static void main(String[] a) throws Exception {
  var q = HttpRequest.newBuilder(URI.create("${URL_OF_USER}")).header("Authorization", "Bearer " + System.getenv("GITHUB_TOKEN")).build();
  System.out.println(HttpClient.newHttpClient().send(q, HttpResponse.BodyHandlers.ofString()).body());
} }`;
    assert.match(await runs("java", [program("Get.java", text)]), /octo/);
  });

  test("AWS' command line uploads in parts, downloads and signs other calls", {
    skip: motoMissing() || foreignTool("aws").skip,
  }, async () => {
    assert.match(await runs("aws", ["sts", "get-caller-identity"]), /user\/coffer/);
    await inShell(`aws s3 mb s3://inside && head -c 9000000 /dev/urandom > large &&
      aws s3 cp --only-show-errors large "s3://inside/a b" && aws s3 cp --only-show-errors "s3://inside/a b" back && cmp large back`);
  });
});
