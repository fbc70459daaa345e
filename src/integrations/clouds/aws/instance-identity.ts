// Fetches an EC2 instance's identity document and its signature from the metadata service, for a login
// (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/retrieve-iid.html).
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import type { EgressExchange } from "#sdk/logical/egress.ts";
import { openMetadata } from "../metadata-service.ts";

/** @param address of the metadata service. @throws CredentialError, ServiceRejection, EgressError */
export async function instanceIdentity(
  address: string | undefined,
  egress: EgressExchange,
): Promise<{ identity: string; signature: string }> {
  if (address === undefined)
    throw new CredentialError(
      "the identity of an instance comes from the metadata service, which is disabled",
    );
  const base = `${withoutLastSlashes(address)}/latest`;
  const read = await openMetadata(egress, { header: "X-aws-ec2-metadata-token", base });
  const folder = "dynamic/instance-identity";
  const [document, signature] = [await read(`${folder}/document`), await read(`${folder}/signature`)];
  if (!document || !signature) throw new CredentialError("the metadata service returns no identity document");
  return { identity: encodeBase64(utf8(document)), signature: signature.replaceAll(/\s/g, "") };
}
