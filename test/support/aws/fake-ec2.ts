// Instances as EC2 describes them, and the proofs of their identity, signed with a key of the test instead of one of AWS.
import { encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { signCertificate } from "#lib/crypto/x509/sign-certificate.ts";
import { signerOf } from "#lib/crypto/x509/signer.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "../core-harness/connect-only-to.ts";

const ACCOUNT = "123456789012";
const DAY_MS = 86_400_000;

interface FakeInstance {
  state: string;
  profile: string;
  tags: Record<string, string>;
}

export class FakeEc2 {
  readonly instances = new Map<string, FakeInstance>();
  isIamDown = false;
  readonly certificatePem: string;
  readonly #key: AsymmetricKey;

  private constructor(key: AsymmetricKey, certificatePem: string) {
    this.#key = key;
    this.certificatePem = certificatePem;
  }

  static async start(): Promise<FakeEc2> {
    const key = await makeKey({ type: "rsa", bits: 2048 });
    const name = writeName([{ type: ATTRIBUTES.common_name, value: "ec2" }]);
    const nowMs = Date.now();
    const certificate = {
      serialNumber: Uint8Array.of(1),
      issuer: name,
      subject: name,
      notBeforeMs: nowMs - DAY_MS,
      notAfterMs: nowMs + DAY_MS,
      publicKey: key.publicDer(),
      extensions: [],
    };
    return new FakeEc2(key, pemOf("CERTIFICATE", await signCertificate(certificate, signerOf(key))));
  }

  run(id: string, instance: Partial<FakeInstance> = {}): void {
    this.instances.set(id, { state: "running", profile: "", tags: {}, ...instance });
  }

  /** @param changes of the document */
  async proofOf(id: string, changes: object = {}): Promise<{ identity: string; signature: string }> {
    const facts = {
      accountId: ACCOUNT,
      imageId: "ami-1",
      region: "eu-central-1",
      pendingTime: "2026-01-02T03:04:05Z",
    };
    const document = utf8(JSON.stringify({ instanceId: id, ...facts, ...changes }));
    const signature = await signerOf(this.#key).sign(document);
    return { identity: encodeBase64(document), signature: encodeBase64(signature) };
  }

  egress(): Egress {
    return {
      ...connectOnlyTo([]),
      exchange: async ({ body }) => {
        const asked = new URLSearchParams(utf8Text(body ?? utf8("")));
        if (this.isIamDown && asked.get("Action") === "GetInstanceProfile")
          throw new EgressError("unreachable", "IAM is down");
        const xml =
          asked.get("Action") === "GetInstanceProfile"
            ? `<Roles><member><Arn>arn:aws:iam::${ACCOUNT}:role/${asked.get("InstanceProfileName")}</Arn></member></Roles>`
            : this.#describe(asked.get("InstanceId.1") ?? "");
        return { status: 200, headers: {}, bytes: utf8(`<Answer>${xml}</Answer>`) };
      },
    };
  }

  /** In the order of AWS: reservation, instance, its network interfaces. */
  #describe(id: string): string {
    const instance = this.instances.get(id);
    if (!instance) return "<reservationSet/>";
    const { state, profile, tags } = instance;
    const items = Object.entries(tags).map(
      ([key, value]) => `<item><key>${key}</key><value>${value.replaceAll("&", "&amp;")}</value></item>`,
    );
    const arn = `arn:aws:iam::${ACCOUNT}:instance-profile/${profile}`;
    return `<reservationSet><item><ownerId>${ACCOUNT}</ownerId><instancesSet><item>
      <instanceId>${id}</instanceId><imageId>ami-1</imageId>
      <instanceState><code>16</code><name>${state}</name></instanceState><subnetId>subnet-1</subnetId><vpcId>vpc-1</vpcId>
      <networkInterfaceSet><item><tagSet><item><key>VaultRole</key><value>of another</value></item></tagSet></item></networkInterfaceSet>
      <tagSet>${items.join("")}</tagSet>${profile && `<iamInstanceProfile><arn>${arn}</arn></iamInstanceProfile>`}
      </item></instancesSet></item></reservationSet>`;
  }
}
