// The AWS Query protocol of IAM, STS, EC2 and ElastiCache
// (https://docs.aws.amazon.com/IAM/latest/APIReference/).
import { partitionOf } from "#lib/base/aws-partitions.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { addressOf } from "#sdk/framework/web-address.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { AwsNetwork } from "#sdk/logical/own-cloud-identity.ts";
import type { CloudAccount } from "../cloud-account.ts";
import type { ServiceCall } from "../service-call.ts";
import { type Xml, xmlElements, xmlOf, xmlText } from "../xml-text.ts";
import { trustedBy } from "./aws-network.ts";
import { type AwsCredentials, awsRejection, endpointOf, signedRequest } from "./aws-request.ts";

export interface AwsApi {
  readonly service: "iam" | "sts" | "ec2" | "elasticache";
  /** For signatures. */
  readonly region: string;
  readonly url: string;
  readonly network?: AwsNetwork | undefined;
}

const VERSIONS = { iam: "2010-05-08", sts: "2011-06-15", ec2: "2016-11-15", elasticache: "2015-02-02" };
/** An HTML page says nothing about what AWS has done. */
const PAGE = /^\s*<(?:!doctype )?html/i;
const DEFAULT_REGION = "us-east-1";

/** @param region any one of the partition. @param endpoint "": the partition's own */
export function iamApi(region: string, endpoint: string, network?: AwsNetwork): AwsApi {
  const { home } = partitionOf(region);
  return {
    service: "iam",
    region: home,
    url: endpoint ? addressOf(endpoint) : iamAddress(home, network),
    network,
  };
}

function iamAddress(home: string, network?: AwsNetwork): string {
  if (home === DEFAULT_REGION) return `https://${network?.usesFips ? "iam-fips" : "iam"}.amazonaws.com/`;
  if (home === "us-gov-west-1") return "https://iam.us-gov.amazonaws.com/";
  return endpointOf({ service: "iam", region: home }, network);
}

/** @param endpoint "": that of the region */
export function stsApi(region: string, endpoint: string, network?: AwsNetwork): AwsApi {
  const used = region || DEFAULT_REGION;
  const url = endpoint ? addressOf(endpoint) : endpointOf({ service: "sts", region: used }, network);
  return { service: "sts", region: used, url, network };
}

export function elasticacheApi(region: string): AwsApi {
  return { service: "elasticache", region, url: endpointOf({ service: "elasticache", region }) };
}

export interface AwsQuery extends Pick<ServiceCall, "onDate"> {
  readonly action: string;
  /** Absent and empty ones are not sent, except for the values of tags. */
  readonly parameters?: Readonly<Record<string, string | undefined>>;
  /** Whether the call is idempotent. */
  readonly isRepeatable: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** @returns the response's XML. @throws ServiceRejection, EgressError, CredentialError */
export async function queryAws(
  account: CloudAccount<AwsCredentials>,
  { service, region, url, network }: AwsApi,
  { action, parameters = {}, isRepeatable, signal, onDate }: AwsQuery,
): Promise<string> {
  const sent = Object.entries(parameters).filter(
    (entry): entry is [string, string] =>
      Boolean(entry[1]) || (entry[1] === "" && entry[0].endsWith(".Value")),
  );
  const form = formOf([["Action", action], ["Version", VERSIONS[service]], ...sent]);
  const place = `${service.toUpperCase()} at ${new URL(url).host}`;
  const { bytes } = await account.call(
    (credentials): ServiceCall => ({
      request(nowMs) {
        const headers = { "Content-Type": "application/x-www-form-urlencoded; charset=utf-8" };
        const request = {
          method: "POST",
          url,
          headers,
          body: utf8(form),
          signal,
          caPem: trustedBy(network),
        } as const;
        return signedRequest(request, { service, region }, credentials, nowMs);
      },
      rejectionOf: (response) => awsRejection(place, response),
      isRepeatable,
      onDate,
    }),
  );
  const xml = utf8Text(bytes);
  bytes.fill(0);
  if (PAGE.test(xml))
    throw new EgressError("unusable answer", `${place} returned an HTML page: check for a proxy in between`);
  return xml;
}

/** Encoded as by AWS clients: some AWS-compatible servers verify signatures over that encoding. */
function formOf(entries: readonly (readonly [string, string])[]): string {
  const encoded = (text: string) =>
    encodeURIComponent(text)
      .replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`)
      .replaceAll("%20", "+");
  return entries.map(([name, value]) => `${encoded(name)}=${encoded(value)}`).join("&");
}

/** @returns the `member` elements of all pages. @throws as `queryAws` */
export async function listAws(ask: (marker: string | undefined) => Promise<string>): Promise<Xml[]> {
  const found: Xml[] = [];
  let marker: string | undefined;
  do {
    const xml = xmlOf(await ask(marker));
    found.push(...xmlElements(xml, "member"));
    marker = xmlText(xml, "IsTruncated") === "true" ? xmlText(xml, "Marker") : undefined;
  } while (marker);
  return found;
}

/** Lists as this protocol sends them: `Tags.member.1.Key=…`. */
export function numbered(
  name: string,
  items: readonly Readonly<Record<string, string>>[],
): Record<string, string> {
  const entries = items.flatMap((item, at) =>
    Object.entries(item).map(([member, value]) => [
      `${name}.member.${at + 1}${member && "."}${member}`,
      value,
    ]),
  );
  return Object.fromEntries(entries);
}
