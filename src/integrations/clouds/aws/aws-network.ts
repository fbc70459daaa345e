// Applies the variables that change how every AWS service is reached: AWS_USE_FIPS_ENDPOINT and AWS_CA_BUNDLE
// (https://docs.aws.amazon.com/sdkref/latest/guide/settings-reference.html).
import { readFileSync } from "node:fs";
import { partitionOf } from "#lib/base/aws-partitions.ts";
import { fileFingerprint } from "#lib/client/file-fingerprints.ts";
import { systemAuthorities } from "#lib/client/tls-settings.ts";
import type { AwsNetwork } from "#sdk/logical/own-cloud-identity.ts";

export function awsNetworkOf(variable: (name: string) => string | undefined): AwsNetwork {
  const usesFips = variable("AWS_USE_FIPS_ENDPOINT")?.toLowerCase() === "true";
  const caFile = variable("AWS_CA_BUNDLE");
  return { ...(usesFips && { usesFips }), ...(caFile && { caFile }) };
}

/**
 * The regions with a separate FIPS endpoint, according to botocore. Elsewhere, that name does not resolve, or
 * the standard endpoint is the FIPS one, as in GovCloud.
 */
const FIPS_REGIONS: Readonly<Record<string, RegExp>> = {
  kms: /^(?!cn-|eusc-)/,
  s3: /^(us|ca)-(?!isof)/,
  dynamodb: /^(us|ca)-(east|west|central)/,
  ec2: /^(us|ca)-(east|west|central)/,
  sts: /^us-(east|west)/,
};

export function hostOf(
  { service, region }: { readonly service: string; readonly region: string },
  { usesFips }: AwsNetwork = {},
): string {
  const hasSuffix = usesFips && FIPS_REGIONS[service]?.test(region);
  return `${service}${hasSuffix ? "-fips" : ""}.${region}.${partitionOf(region).domain}`;
}

let loaded: { readonly version: string; readonly pem: string | undefined } | undefined;

/**
 * The CAs to trust; `undefined`: the system's. The bundle adds to those, because a host often sets it for one
 * private endpoint and still calls public ones.
 */
export function trustedBy({ caFile }: AwsNetwork = {}): string | undefined {
  if (caFile === undefined) return undefined;
  const version = `${caFile} ${fileFingerprint([caFile])}`;
  if (loaded?.version !== version) {
    const bundle = readBundle(caFile);
    loaded = { version, pem: bundle && [bundle, ...systemAuthorities()].join("\n") };
  }
  return loaded.pem;
}

/** `undefined`: the file cannot be read. */
export function readBundle(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8") || undefined;
  } catch {
    return undefined;
  }
}
