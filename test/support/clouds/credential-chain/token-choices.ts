// Prints, as JSON, the tokens that Coffer and the libraries of Azure and Google get in each environment. It
// needs an empty network namespace.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { decodeJwt } from "jose";
import { cloudContext } from "#apps/server/cloud-context.ts";
import { ownCloudIdentity } from "#apps/server/request/own-cloud-identity.ts";
import { decideConfig } from "#config/server-config.ts";
import { azureTokenSource } from "#integrations/clouds/azure/azure-token.ts";
import { gcpTokenSource } from "#integrations/clouds/gcp/gcp-token.ts";
import { SCOPE } from "#integrations/clouds/gcp/google-api.ts";
import type { ModelResponse } from "../models/model.ts";
import { DefaultAddresses } from "./default-addresses.ts";
import { TOKEN_ENVIRONMENTS, type TokenEnvironment } from "./token-environments.ts";

export type TokenChoices = Record<string, { vendor: string; seal: string; mount: string }>;
type Variables = Record<string, string>;

const RESOURCE = "https://vault.azure.net";
const HEADERS = { "Content-Type": "application/json", "Metadata-Flavor": "Google" };

function respond({ url = "", headers }: IncomingMessage, body: string): ModelResponse {
  const { pathname, searchParams, host } = new URL(url.replace(/^\/+/, "/"), `http://${headers.host}`);
  const given = new URLSearchParams([...searchParams, ...new URLSearchParams(body)]);
  if (pathname === "/subject") return [200, { value: "served" }, HEADERS];
  if (pathname.endsWith(":generateAccessToken")) {
    const accessToken = `${headers.authorization?.replace("Bearer ", "")}@${host}`;
    return [200, { accessToken, expireTime: new Date(Date.now() + 3_600_000).toISOString() }, HEADERS];
  }
  if (!/\/token\/?$/.test(pathname)) return [200, "{}", HEADERS];
  const source = sourceOf(pathname, given, headers);
  if (!source) return [400, { error: "invalid_request" }, HEADERS];
  const expiry = { expires_in: 3599, expires_on: String(Math.floor(Date.now() / 1000) + 3599) };
  return [200, { access_token: `${source}@${host}`, token_type: "Bearer", ...expiry }, HEADERS];
}

/** `undefined`: the service would reject the request. */
function sourceOf(
  path: string,
  given: URLSearchParams,
  headers: IncomingMessage["headers"],
): string | undefined {
  const client = given.get("client_id");
  const managed = (kind: string, isProved: boolean) =>
    isProved && given.get("resource") === RESOURCE ? [kind, client].filter(Boolean).join(":") : undefined;
  if (path.startsWith("/metadata/")) return managed("machine", headers.metadata === "true");
  if (path.startsWith("/msi/")) return managed("service", headers["x-identity-header"] === "header");
  if (path.startsWith("/computeMetadata/"))
    return headers["metadata-flavor"] === "Google" ? "machine" : undefined;
  if (path.startsWith("/tenant/") && given.get("scope") === `${RESOURCE}/.default`)
    return `${client}:${given.get("client_secret") ?? given.get("client_assertion")}`;
  const assertion = given.get("assertion");
  if (assertion) return `key:${decodeJwt(assertion).iss?.split("@")[0]}`;
  return given.get("refresh_token") ?? given.get("subject_token") ?? undefined;
}

function prepare({ variables, files = {} }: TokenEnvironment, HOME: string): Variables {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(HOME, name)), { recursive: true });
    writeFileSync(join(HOME, name), content.replace("~", HOME));
  }
  const entries = Object.entries(variables).map(([name, value]) => [name, value.replace("~", HOME)]);
  return { HOME, ...Object.fromEntries(entries) };
}

const SEALS = {
  azure: 'seal "azurekeyvault" { vault_name = "keys" key_name = "unseal" }',
  google: 'seal "gcpckms" { project = "web" region = "global" key_ring = "ring" crypto_key = "unseal" }',
};

async function ofSeal({ cloud }: TokenEnvironment, environment: Variables): Promise<{ value: string }> {
  const text = `storage "inmem" {}\nlistener "tcp" { tls_disable = true }\n${SEALS[cloud]}`;
  const seal = decideConfig({ sources: [{ name: "a.hcl", text }], environment, networkAddresses: [] }).config
    ?.seal;
  if (seal?.type === "azurekeyvault")
    return await azureTokenSource(seal.credentials, cloudContext()).obtain();
  assert.ok(seal?.type === "gcpckms");
  return await gcpTokenSource(seal.credentials, SCOPE, cloudContext()).obtain();
}

async function ofMount({ cloud }: TokenEnvironment, environment: Variables): Promise<{ value: string }> {
  const { azureToken, googleToken } = ownCloudIdentity(cloudContext(), environment);
  const wanted = {
    resource: RESOURCE,
    authority: "https://login.microsoftonline.com",
    tenantId: "",
    clientId: "",
  };
  return (await (cloud === "azure" ? azureToken?.(wanted) : googleToken?.())) ?? assert.fail();
}

const tokenOf = (granted: Promise<{ value: string }>) =>
  granted.then(
    ({ value }) => value,
    () => "none",
  );

const [folder = assert.fail("expected a directory")] = process.argv.slice(2);
const mocks = await DefaultAddresses.start(respond);
mocks.trust();
const NODE_EXTRA_CA_CERTS = join(folder, "ca.pem");
writeFileSync(NODE_EXTRA_CA_CERTS, mocks.caPem);
const choices: TokenChoices = {};
for (const [at, environment] of TOKEN_ENVIRONMENTS.entries()) {
  const variables = prepare(environment, join(folder, String(at)));
  // "prod" leaves out the credentials of developer tools, which would start other programs.
  const env = { ...variables, NODE_EXTRA_CA_CERTS, AZURE_TOKEN_CREDENTIALS: "prod" };
  const command = ["--no-warnings", join(import.meta.dirname, "vendor-token.ts"), environment.cloud];
  choices[`${environment.cloud}: ${environment.name}`] = {
    vendor: (await promisify(execFile)(process.execPath, command, { env })).stdout,
    seal: await tokenOf(ofSeal(environment, variables)),
    mount: await tokenOf(ofMount(environment, variables)),
  };
}
process.stdout.write(JSON.stringify(choices), () => process.exit(0));
