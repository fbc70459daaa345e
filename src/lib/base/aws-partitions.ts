// AWS partitions: groups of regions with separate domains, accounts and IAM
// (https://docs.aws.amazon.com/whitepapers/latest/aws-fault-isolation-boundaries/partitions.html).

interface Partition {
  /** As it appears in ARNs. */
  readonly name: string;
  /** The prefix of its region names. */
  readonly regions: string;
  readonly domain: string;
  /** The region that hosts the partition's IAM endpoint. */
  readonly home: string;
}

const USUAL: Partition = { name: "aws", regions: "", domain: "amazonaws.com", home: "us-east-1" };
const OTHERS: readonly Partition[] = [
  { name: "aws-cn", regions: "cn-", domain: "amazonaws.com.cn", home: "cn-north-1" },
  { name: "aws-us-gov", regions: "us-gov-", domain: "amazonaws.com", home: "us-gov-west-1" },
  { name: "aws-eusc", regions: "eusc-", domain: "amazonaws.eu", home: "eusc-de-east-1" },
  { name: "aws-iso", regions: "us-iso-", domain: "c2s.ic.gov", home: "us-iso-east-1" },
  { name: "aws-iso-b", regions: "us-isob-", domain: "sc2s.sgov.gov", home: "us-isob-east-1" },
  { name: "aws-iso-e", regions: "eu-isoe-", domain: "cloud.adc-e.uk", home: "eu-isoe-west-1" },
  { name: "aws-iso-f", regions: "us-isof-", domain: "csp.hci.ic.gov", home: "us-isof-south-1" },
];

/** An empty region selects the standard partition. */
export function partitionOf(region: string): Partition {
  return OTHERS.find(({ regions }) => region.startsWith(regions)) ?? USUAL;
}

/** The IAM region of the ARN's partition. */
export function homeOf(arn: string): string {
  const [, partition] = arn.split(":");
  return (OTHERS.find(({ name }) => name === partition) ?? USUAL).home;
}
