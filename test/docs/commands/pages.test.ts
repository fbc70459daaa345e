// Runs each block of commands in the pages that docs/README.md lists, verbatim, on one cluster.
// A comment before a block, `<!-- by hand: reason -->`, leaves it out. `# => text` behind a command, or a block of text after it, is
// what it prints. New pages take part without a line here.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { freePort, NEIGHBOURS_OF_LOCAL_CLUSTER } from "#test/server/free-port.ts";
import { commandsOf } from "#test/tour/page-commands.ts";
import { PAGES_WITH_SERVERS, type ReadersServer } from "#test/tour/page-servers.ts";
import { type LocalCluster, runInShell, startLocal, tourCommands } from "#test/tour/run-tour.ts";
import { assertShown } from "#test/tour/shown-output.ts";

const root = join(import.meta.dirname, "../../..");
const MAX_PAGE_MS = 170_000;
/** The pages that need nothing else, in order, and those with two servers. */
const AT_ONCE = 3;

/** Their commands need another server, a cloud or a cluster of machines. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  "secrets/alicloud.md": "a cloud",
  "auth/alicloud.md": "a cloud",
  "operate/auto-unseal.md": "test/integration/server/auto-unseal.test.ts",
  "secrets/aws.md": "a cloud",
  "auth/aws.md": "a cloud",
  "secrets/azure.md": "a cloud",
  "auth/azure.md": "a cloud",
  "auth/cert.md": "test/docs/commands/certificates-page.test.ts",
  "operate/deploying.md": "test/packaging/deploy",
  "get-started/production-cluster.md": "test/docs/commands/first-cluster.test.ts",
  "secrets/gcp.md": "a cloud",
  "auth/gcp.md": "a cloud",
  "get-started/install.md": "test/packaging/installing/debian-package.installed.ts",
  "auth/jwt.md": "test/docs/jwt.test.ts",
  "operate/hsm.md": "test/docs/keys-in-hardware.test.ts",
  "kubernetes/overview.md": "a cluster of Kubernetes",
  "kubernetes/tutorial.md": "npm test -- --kubernetes",
  "kubernetes/storage.md": "npm test -- --kubernetes",
  "kubernetes/eks.md": "npm test -- --kubernetes --article",
  "kubernetes/csi.md": "a cluster of Kubernetes",
  "kubernetes/manifests.md": "a cluster of Kubernetes",
  "kubernetes/helm.md": "a cluster of Kubernetes",
  "kubernetes/secrets-operator.md": "a cluster of Kubernetes",
  "auth/kubernetes.md": "test/docs/kubernetes-login.test.ts",
  "secrets/kubernetes.md": "a cluster of Kubernetes",
  "concepts/seal.md": "test/integration/cluster/peer-loss.test.ts",
  "operate/lost-seal.md": "a sealed cluster",
  "get-started/migrate-from-vault.md": "test/integration/server/vault-import.test.ts",
  "reference/vault-import.md": "test/integration/server/vault-import.test.ts",
  "secrets/nomad.md": "a server of Nomad",
  "reference/performance.md": "benches that take minutes",
  "auth/oidc.md": "test/docs/oidc.test.ts",
  "operate/disaster-recovery.md": "test/integration/cluster/failover.test.ts",
  "get-started/quick-start.md": "typed before all others",
  "internals/writing-an-engine.md": "test/docs/writing-an-engine.test.ts",
};

/** Some examples build on earlier ones, so these run in this order. Other pages follow in index order. */
const FIRST = [
  ...["secrets/kv.md", "concepts/policies.md", "concepts/namespaces.md", "concepts/tokens.md"],
  ...["auth/userpass.md", "auth/approle.md", "auth/github.md", "auth/okta.md", "auth/radius.md"],
  ...["concepts/mfa.md", "concepts/identity.md", "concepts/access-requests.md", "integrate/oidc-provider.md"],
  ...["secrets/broker.md", "integrate/agent.md", "integrate/templates.md", "concepts/response-wrapping.md"],
  ...["concepts/events.md", "integrate/web-ui.md", "kubernetes/injector.md", "operate/high-availability.md"],
  ...["operate/audit.md", "operate/backup.md", "secrets/pki.md", "secrets/ssh.md", "secrets/transit.md"],
  ...["secrets/kmip.md", "secrets/totp.md", "secrets/plugins.md", "secrets/config.md"],
];

const folder = mkdtempSync(join(tmpdir(), "coffer-pages-"));
const port = await freePort(NEIGHBOURS_OF_LOCAL_CLUSTER);
/** Of the second server that docs/operate/backup.md starts. */
const other = await freePort();
/** Of the listeners that docs/secrets/kmip.md opens. */
const kmip = await freePort();
let cluster: LocalCluster;

before(async () => {
  mkdirSync(join(folder, "bin"));
  for (const name of ["bin/coffer", "bin/vault", "docs"]) symlinkSync(join(root, name), join(folder, name));
  cluster = await startLocal(["bin/coffer", "local", `-port=${port}`], folder);
  runInShell(tourCommands(root, port), folder);
});
after(async () => {
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe("the commands of the manual do what the pages show", { concurrency: AT_ONCE }, () => {
  describe("with nothing else", { concurrency: 1 }, () => {
    const withServers = Object.values(PAGES_WITH_SERVERS).flatMap(({ pages }) => pages);
    for (const page of pagesInOrder())
      if (!(page in ELSEWHERE || withServers.includes(page) || commandsOf(page) === ""))
        test(page, () => type(page));
  });
  for (const [name, { pages, skip, start }] of Object.entries(PAGES_WITH_SERVERS))
    describe(`with ${name}`, { concurrency: 1, skip }, () => {
      const servers = new AsyncDisposableStack();
      let readers: ReadersServer;
      before(async () => {
        readers = await start(servers);
      });
      after(() => servers.disposeAsync());
      for (const page of pages) test(page, () => type(page, readers));
    });
});

async function type(page: string, { instead, env }: Partial<ReadersServer> = {}): Promise<void> {
  const places = {
    ":8200": `:${port}`,
    ":8300": `:${other}`,
    ":8301": `:${other + 1}`,
    "0.0.0.0:5696": `127.0.0.1:${kmip}`,
    "0.0.0.0:5697": `127.0.0.1:${kmip + 1}`,
    ...instead,
  };
  const commands = Object.entries(places).reduce(
    (text, [shown, here]) => text.replaceAll(shown, here),
    commandsOf(page),
  );
  // A page that sets its server address again must not reach an unrelated server.
  if (instead) assert.doesNotMatch(commands, /\bexample\.(?:com|org)[:/]|\blocalhost:/, page);
  const terminal = `export PATH="$PWD/bin:$PATH" VAULT_ADDR=http://127.0.0.1:${port}
VAULT_TOKEN="$(cat data/local/root-token)"; export VAULT_TOKEN
${commands}`;
  // What runs in the background keeps a pipe open: a file does not mind.
  const output = join(folder, `${page.replace("/", "-")}.txt`);
  const shell = spawn("bash", ["-euc", terminal], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, ...env },
    stdio: ["ignore", openSync(output, "w"), openSync(output, "a")],
    timeout: MAX_PAGE_MS,
  });
  const [status, signal] = await once(shell, "exit");
  const printed = readFileSync(output, "utf8");
  assert.equal(status, 0, `${page} ends with ${status ?? signal}:\n${printed}`);
  assertShown(printed);
}

test("every page that is listed as tested elsewhere exists", () => {
  const pages = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" });
  assert.deepEqual(
    Object.keys(ELSEWHERE).filter((page) => !pages.includes(page)),
    [],
  );
});

function pagesInOrder(): string[] {
  const table = readFileSync(join(root, "docs/README.md"), "utf8");
  const listed = [...table.matchAll(/^\| \[[^\]]+\]\(((?!decisions)[a-z-]+\/[a-z-]+\.md)\)/gm)].map(
    ([, page = ""]) => page,
  );
  return [...new Set([...FIRST, ...listed])];
}
