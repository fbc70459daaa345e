// The settings that result from a `seal "awskms"` block and AWS' own variables.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8Text } from "#lib/base/bytes.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import { accept, decide, lines, MINIMAL } from "./decide.ts";

function read(block: string, environment: Record<string, string> = {}) {
  const { seal } = accept(`${MINIMAL}seal "awskms" { ${block} }`, { environment });
  assert.ok(seal.type === "awskms");
  return seal;
}

const textOf = (source: SecretLocation | undefined) =>
  source?.kind === "value" ? utf8Text(source.secret.reveal()) : source?.path;

test("alone in a pod: the variables of IRSA give a role", () => {
  const { keyId, region, credentials } = read("", {
    VAULT_AWSKMS_SEAL_KEY_ID: "alias/unseal",
    AWS_DEFAULT_REGION: "eu-west-1",
    AWS_ROLE_ARN: "arn:aws:iam::1:role/r",
    AWS_WEB_IDENTITY_TOKEN_FILE: "/var/run/token",
  });
  assert.deepEqual([keyId, region, credentials.keys], ["alias/unseal", "eu-west-1", undefined]);
  assert.deepEqual(credentials.webIdentity, {
    roleArn: "arn:aws:iam::1:role/r",
    tokenFile: "/var/run/token",
    sessionName: "coffer-seal",
  });
});

test("keys of the block are not mixed with a token of the environment; the endpoint's variable wins", () => {
  const block = 'kms_key_id = "k" access_key = "AKIA1" secret_key = "file:///s" endpoint = "https://a"';
  const { endpoint, credentials } = read(block, {
    AWS_SESSION_TOKEN: "other",
    AWS_KMS_ENDPOINT: "https://b",
  });
  assert.equal(endpoint, "https://b");
  assert.deepEqual([textOf(credentials.keys?.id), textOf(credentials.keys?.secret)], ["AKIA1", "/s"]);
  assert.equal(credentials.keys?.sessionToken, undefined);
});

test("a role in the block comes before keys of the environment; half a role of the environment is none", () => {
  const keys = { AWS_ACCESS_KEY_ID: "AKIA2", AWS_SECRET_ACCESS_KEY: "s" };
  const role = 'role_arn = "arn:aws:iam::1:role/r" web_identity_token_file = "/t"';
  assert.equal(read(`kms_key_id = "k" ${role}`, keys).credentials.keys, undefined);
  assert.equal(textOf(read('kms_key_id = "k"', keys).credentials.keys?.id), "AKIA2");
  const half = read('kms_key_id = "k"', { AWS_ROLE_ARN: "arn:aws:iam::1:role/r" });
  assert.equal(half.credentials.webIdentity, undefined);
});

test("a role without a web identity is assumed with the environment's keys", () => {
  const keys = { AWS_ACCESS_KEY_ID: "AKIA2", AWS_SECRET_ACCESS_KEY: "s" };
  const { credentials } = read('kms_key_id = "k" role_arn = "arn:aws:iam::1:role/r"', keys);
  assert.deepEqual(credentials.role, { roleArn: "arn:aws:iam::1:role/r", sessionName: "coffer-seal" });
  assert.equal(textOf(credentials.keys?.id), "AKIA2");
});

test("metadata services: at their default address, at another, and disabled", () => {
  const container = { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "/v2/credentials/1" };
  const plain = read('kms_key_id = "k"', container).credentials;
  assert.deepEqual(
    [plain.metadataAddress, plain.container?.url],
    ["http://169.254.169.254", "http://169.254.170.2/v2/credentials/1"],
  );
  const named = read('kms_key_id = "k" metadata_endpoint = "http://127.0.0.1:1338"').credentials;
  assert.equal(named.metadataAddress, "http://127.0.0.1:1338");
  assert.equal(read('kms_key_id = "k" metadata_endpoint = "off"').credentials.metadataAddress, undefined);
  const disabled = { AWS_EC2_METADATA_DISABLED: "true" };
  assert.equal(read('kms_key_id = "k"', disabled).credentials.metadataAddress, undefined);
});

test("a key ARN's region comes before AWS_REGION, but not before the block's", () => {
  const key = 'kms_key_id = "arn:aws:kms:eu-west-1:1:key/k"';
  const pod = read(key, { AWS_REGION: "us-east-2" });
  assert.deepEqual([pod.keyRegion, pod.region], ["eu-west-1", "us-east-2"]);
  assert.equal(read(`${key} region = "us-east-2"`).keyRegion, undefined);
});

test("AWS_USE_FIPS_ENDPOINT selects the FIPS endpoint of S3 storage", () => {
  const text = 'storage "s3" { bucket = "b" region = "us-east-2" }\nlistener "tcp" { tls_disable = true }';
  const addresses = 'api_addr = "http://a:8200"\ncluster_addr = "https://a:8201"';
  const { storage } = accept(`${text}\n${addresses}`, { environment: { AWS_USE_FIPS_ENDPOINT: "true" } });
  assert.match(JSON.stringify(storage), /"https:\/\/b\.s3-fips\.us-east-2\.amazonaws\.com"/);
});

test("in a region without FIPS endpoints, S3 storage keeps its endpoint, with a warning", () => {
  const text = `storage "s3" { bucket = "b" region = "eu-central-1" }
    listener "tcp" { tls_disable = true }
    api_addr = "http://a:8200"
    cluster_addr = "https://a:8201"`;
  const { config, warnings } = decide(text, { environment: { AWS_USE_FIPS_ENDPOINT: "true" } });
  assert.match(JSON.stringify(config?.storage), /"https:\/\/b\.s3\.eu-central-1\.amazonaws\.com"/);
  assert.match(lines(warnings).join(), /AWS_USE_FIPS_ENDPOINT is ignored .* in eu-central-1/);
});
