// Vault's own Agent and Proxy at a server: whether they notice that a token was revoked. What they do is told in lines, which are
// the same at every server that they can work with.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";

export const AGENT_AT_VAULT = [
  "agent writes the secret",
  "agent logs in again after its token was revoked",
  "proxy answers with its own token",
  "proxy logs in again after its token was revoked",
  "cache gives the same token for the same request",
  "cache forgets a token that was revoked",
];

const PATIENCE_MS = 60_000;
const LOOK_MS = 100;
const SECRET = "/v1/agent-kv/data/a";

interface Place {
  readonly program: string;
  readonly address: string;
  readonly token: string;
}

/** @param place of an unsealed server, with a token that may do everything */
export async function watchAgents(place: Place): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  using root = new HttpClient(place);
  try {
    await prepare(root, folder);
    return [...(await watchAgent(place, root, folder)), ...(await watchProxy(place, root, folder))];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function prepare(root: HttpClient, folder: string): Promise<void> {
  (await root.put("/v1/sys/mounts/agent-kv", { type: "kv", options: { version: "2" } })).expect(200, 204);
  const policy = `path "agent-kv/*" { capabilities = ["read"] }
    path "auth/token/create" { capabilities = ["update"] }`;
  (await root.put("/v1/sys/policies/acl/agent", { policy })).expect(200, 204);
  (await root.put("/v1/sys/auth/agent-role", { type: "approle" })).expect(200, 204);
  const role = "/v1/auth/agent-role/role/agent";
  (await root.put(role, { role_id: "agent", token_policies: "agent" })).expect(200, 204);
  const { secret_id: secretId } = (await root.put(`${role}/secret-id`)).expect(200).data;
  writeFileSync(join(folder, "role-id"), "agent");
  writeFileSync(join(folder, "secret-id"), secretId);
}

/** @param name of the program, which gets a file of its own for its token */
function configOf(address: string, folder: string, { name, more }: { name: string; more: string }): string {
  return `vault { address = "${address}" }
    auto_auth {
      method "approle" {
        mount_path = "auth/agent-role"
        config {
          role_id_file_path = "${folder}/role-id"
          secret_id_file_path = "${folder}/secret-id"
          remove_secret_id_file_after_reading = false
        }
      }
      sink "file" { config { path = "${folder}/token-of-${name}" } }
    }
    ${more}`;
}

/** A new secret is seen only with a new token. */
async function watchAgent({ program, address }: Place, root: HttpClient, folder: string): Promise<string[]> {
  const write = async (value: string) => (await root.put(SECRET, { data: { value } })).expect(200);
  await write("first");
  const template = `template_config { static_secret_render_interval = "1s" }
    template {
      contents = "{{ with secret \\"agent-kv/data/a\\" }}{{ .Data.data.value }}{{ end }}"
      destination = "${folder}/out"
    }`;
  writeFileSync(join(folder, "agent.hcl"), configOf(address, folder, { name: "agent", more: template }));
  const agent = new PrintingProcess(program, ["agent", `-config=${folder}/agent.hcl`]);
  const shows = (value: string) => () => fileText(join(folder, "out")) === value;
  try {
    const writes = await seen(shows("first"));
    await revoke(root, join(folder, "token-of-agent"));
    await write("second");
    const again = await seen(shows("second"));
    return [
      ...(writes ? ["agent writes the secret"] : [agent.output]),
      ...(again ? ["agent logs in again after its token was revoked"] : []),
    ];
  } finally {
    await agent.end("SIGTERM");
  }
}

async function watchProxy(place: Place, root: HttpClient, folder: string): Promise<string[]> {
  const port = await freePort();
  const listener = `listener "tcp" { address = "127.0.0.1:${port}" tls_disable = true }
    cache {}
    api_proxy { use_auto_auth_token = true }`;
  writeFileSync(
    join(folder, "proxy.hcl"),
    configOf(place.address, folder, { name: "proxy", more: listener }),
  );
  const proxy = new PrintingProcess(place.program, ["proxy", `-config=${folder}/proxy.hcl`]);
  using through = new HttpClient({ address: `http://127.0.0.1:${port}` });
  const responses = async () => (await through.get(SECRET).catch(() => undefined))?.status === 200;
  try {
    const works = await seen(responses);
    await revoke(root, join(folder, "token-of-proxy"));
    const again = await seen(responses);
    return [
      ...(works ? ["proxy answers with its own token"] : [proxy.output]),
      ...(again ? ["proxy logs in again after its token was revoked"] : []),
      ...(await watchCache(through)),
    ];
  } finally {
    await proxy.end("SIGTERM");
  }
}

/** Tokens are kept that the proxy's own one has made. */
async function watchCache(through: HttpClient): Promise<string[]> {
  const create = async (): Promise<string> =>
    (await through.put("/v1/auth/token/create", { ttl: "5m" })).expect(200).json.auth.client_token;
  const first = await create();
  const isKept = (await create()) === first;
  using own = through.with({ token: first });
  (await own.put("/v1/auth/token/revoke-self")).expect(204);
  // The proxy answers first, and then looks through its cache.
  const isNew = await seen(async () => (await create()) !== first);
  return [
    ...(isKept ? ["cache gives the same token for the same request"] : []),
    ...(isNew ? ["cache forgets a token that was revoked"] : []),
  ];
}

/** The programs work with a new token before they have written it. */
async function revoke(root: HttpClient, file: string): Promise<void> {
  await seen(() => fileText(file) !== undefined);
  const token = fileText(file);
  (await root.put("/v1/auth/token/revoke", { token })).expect(204);
}

function fileText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

/** @returns false when it does not come true in good time */
async function seen(condition: () => boolean | Promise<boolean>): Promise<boolean> {
  const endsAt = Date.now() + PATIENCE_MS;
  while (!(await condition())) {
    if (Date.now() > endsAt) return false;
    await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
  }
  return true;
}
