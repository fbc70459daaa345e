// Prints, as JSON, what Coffer and the vendor's library choose in each environment. It needs an empty network
// namespace: test/conformance/credential-chain.test.ts starts it in one.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import alicloudCredentials from "@alicloud/credentials";
import { EncryptCommand, KMSClient } from "@aws-sdk/client-kms";
import { cloudContext } from "#apps/server/cloud-context.ts";
import { ownCloudIdentity } from "#apps/server/request/own-cloud-identity.ts";
import { decideConfig } from "#config/server-config.ts";
import { aliCloudCredentialSource } from "#integrations/clouds/alicloud/alicloud-credentials.ts";
import { Secret } from "#lib/base/secret.ts";
import { openAwsKmsSeal } from "#seals/awskms/awskms-seal.ts";
import { DefaultAddresses } from "./default-addresses.ts";
import { type Choice, ENVIRONMENTS, type Environment, FILES } from "./environments.ts";

export interface Choices {
  readonly byName: Record<string, { vendor: Choice; seal: Choice; mount?: Choice }>;
  /** The seal's choice with IRSA while only AWS_CA_BUNDLE can name the mocks' CA. */
  readonly withoutBundle: Choice;
  readonly withBundle: Choice;
  /** The seal's choice with IRSA and a key in another region. */
  readonly otherRegion: Choice;
}

const [folder = assert.fail("expected a directory")] = process.argv.slice(2);
const mocks = await DefaultAddresses.start();
let homes = 0;

/** The vendors' libraries read only the process's own variables. */
function enter({ variables, files }: Pick<Environment, "variables" | "files">): void {
  const HOME = join(folder, String(homes++));
  for (const [name, content] of Object.entries({ ...FILES, ...files })) {
    mkdirSync(dirname(join(HOME, name)), { recursive: true });
    writeFileSync(join(HOME, name), content);
  }
  for (const name of Object.keys(process.env)) delete process.env[name];
  for (const [name, value] of Object.entries({ HOME, ...variables }))
    process.env[name] = value.replace("~", HOME);
}

/** @param run returns the key's ID, unless it calls KMS with it */
async function observe(run: () => Promise<string | undefined>): Promise<Choice> {
  mocks.observed = {};
  const identity = await run().catch(() => undefined);
  const { issuer = "", kms } = mocks.observed;
  return { identity: identity ?? "none", issuer, ...kms };
}

function sealOf(block: string) {
  const text = `storage "inmem" {}\nlistener "tcp" { tls_disable = true }\n${block}`;
  const inputs = { sources: [{ name: "a.hcl", text }], environment: process.env, networkAddresses: [] };
  return decideConfig(inputs).config?.seal;
}

async function awsSeal(keyId = "alias/coffer"): Promise<undefined> {
  const settings = sealOf(`seal "awskms" { kms_key_id = "${keyId}" }`);
  assert.ok(settings?.type === "awskms");
  await openAwsKmsSeal(settings, cloudContext()).wrap(Secret.ofText("root key"), "root-key");
}

async function awsLibrary(): Promise<undefined> {
  await new KMSClient().send(new EncryptCommand({ KeyId: "alias/coffer", Plaintext: Uint8Array.of(1) }));
}

async function awsMount(): Promise<string | undefined> {
  return (await ownCloudIdentity(cloudContext()).awsKeys?.())?.value.accessKeyId;
}

async function aliCloudSeal(): Promise<string> {
  const settings = sealOf('seal "alicloudkms" { kms_key_id = "key" region = "cn-hangzhou" }');
  assert.ok(settings?.type === "alicloudkms");
  return (await aliCloudCredentialSource(settings.credentials, cloudContext()).obtain()).value.accessKeyId;
}

async function aliCloudLibrary(): Promise<string | undefined> {
  return (await new alicloudCredentials.default().getCredential()).accessKeyId;
}

const [irsa = assert.fail()] = ENVIRONMENTS;
enter(irsa);
const withoutBundle = await observe(awsSeal);
enter({ variables: { ...irsa.variables, AWS_CA_BUNDLE: "~/ca.pem" }, files: { "ca.pem": mocks.caPem } });
const withBundle = await observe(awsSeal);

mocks.trust();
enter(irsa);
const otherRegion = await observe(() => awsSeal("arn:aws:kms:us-west-2:123456789012:key/1"));
const byName: Choices["byName"] = {};
for (const environment of ENVIRONMENTS) {
  enter(environment);
  byName[`${environment.cloud}: ${environment.name}`] =
    environment.cloud === "aws"
      ? { vendor: await observe(awsLibrary), seal: await observe(awsSeal), mount: await observe(awsMount) }
      : { vendor: await observe(aliCloudLibrary), seal: await observe(aliCloudSeal) };
}
const choices: Choices = { byName, withoutBundle, withBundle, otherRegion };
process.stdout.write(JSON.stringify(choices), () => process.exit(0));
