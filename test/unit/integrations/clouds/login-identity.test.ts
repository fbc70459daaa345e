// Accounts of Kubernetes log in by the roles that they have at a cloud. The clouds are fakes on this machine.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { decodeJwt, jwtVerify } from "jose";
import { type AwsIdentity, proveAwsLogin } from "#integrations/clouds/aws/login-identity.ts";
import { type GcpIdentity, signedGcpLogin } from "#integrations/clouds/gcp/login-identity.ts";
import type { EgressExchange } from "#sdk/logical/egress.ts";
import { awsEverywhere } from "#test/aws/aws-in-process.ts";
import { FakeAws, ROLE_ARN } from "#test/aws/fake-aws.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

const contextWith = (egress: EgressExchange) => ({ egress, pause: async () => {}, wallMs: Date.now });
const login = { sessionName: "web", region: "eu-central-1", serverId: "coffer", stsEndpoint: "" };

function signerOf(proof: Readonly<Record<string, string>>): string {
  const headers = JSON.parse(Buffer.from(proof.iam_request_headers ?? "", "base64").toString());
  assert.equal(headers["x-vault-aws-iam-server-id"], "coffer");
  return /Credential=(\w+)\//.exec(headers.authorization)?.[1] ?? "";
}

test("an account proves the role that it has at AWS, and one that this may take on", async () => {
  await using aws = await FakeAws.start();
  const context = contextWith(standIn(["https://sts.eu-central-1.amazonaws.com"], aws.address));
  const identity: AwsIdentity = { kind: "role", roleArn: ROLE_ARN, token: aws.webIdentityToken };
  assert.equal(signerOf(await proveAwsLogin({ ...login, identity }, context)), "ASIA1");
  const stranger: AwsIdentity = { ...identity, token: "of somebody else" };
  await assert.rejects(proveAwsLogin({ ...login, identity: stranger }, context), /InvalidIdentityToken/);

  const keys: AwsIdentity = { kind: "keys", keys: { id: "AKIDOWN", secret: "s" } };
  assert.equal(signerOf(await proveAwsLogin({ ...login, identity: keys }, context)), "AKIDOWN");
  const role = { arn: ROLE_ARN, externalId: "one" };
  const taken = await proveAwsLogin({ ...login, identity: keys, role }, contextWith(awsEverywhere()));
  assert.equal(signerOf(taken), "AKIDMADE");
});

test("an account of a cluster gets a token of Google for one role of the server", async () => {
  await using google = await FakeVault.start(({ url, body, headers }) => {
    const [path = "", query] = url.split("?");
    if (path.endsWith("/computeMetadata/v1/instance/attributes/cluster-name")) return { text: "main" };
    if (path.endsWith("/identity")) return { text: `machine ${query}\n` };
    if (path === "/sts.googleapis.com/v1/token") {
      const form = new URLSearchParams(body);
      const place = "https://container.googleapis.com/v1/projects/shop/locations/west1/clusters/main";
      const isRight =
        form.get("subject_token") === "token for shop.svc.id.goog" &&
        form.get("audience") === `identitynamespace:shop.svc.id.goog:${place}`;
      return isRight
        ? { json: { access_token: "exchanged", expires_in: 600 } }
        : { status: 400, json: { error: "invalid_request" } };
    }
    const robot = "/iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/robot%40shop:generateIdToken";
    const isAllowed = path === robot && headers.authorization === "Bearer exchanged";
    return isAllowed ? { json: { token: `signed ${JSON.parse(body).audience}` } } : { status: 403 };
  });
  const origins = ["sts", "iamcredentials"].map((name) => `https://${name}.googleapis.com`);
  const context = contextWith(standIn(origins, google.address));
  const jwtOf = (identity: GcpIdentity) =>
    signedGcpLogin({ identity, role: "web", metadataAddress: google.address }, context);
  const tokenFor = async (audience: string) => `token for ${audience}`;
  const cluster = { project: "shop", location: "west1" };
  assert.equal(
    await jwtOf({ kind: "cluster", email: "robot@shop", tokenFor, cluster }),
    "signed https://vault/web",
  );
  assert.match(await jwtOf({ kind: "machine" }), /^machine audience=https%3A%2F%2Fvault%2Fweb&format=full$/);
});

test("a key file signs the token itself, and asks nobody", async () => {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const file = JSON.stringify({
    client_email: "robot@shop",
    private_key_id: "1",
    private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
  });
  const context = contextWith(standIn([], "http://127.0.0.1:1"));
  const jwt = await signedGcpLogin(
    { identity: { kind: "key", file }, role: "web", metadataAddress: "" },
    context,
  );
  await jwtVerify(jwt, publicKey, { audience: "vault/web", subject: "robot@shop" });
  const { exp = 0, iat = 0 } = decodeJwt(jwt);
  assert.ok(exp - iat <= 900, "longer ones are refused");
});
