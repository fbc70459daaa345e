// The partitions of AWS: groups of regions with domains, accounts and an IAM of their own
// (https://docs.aws.amazon.com/whitepapers/latest/aws-fault-isolation-boundaries/partitions.html).

interface Partition {
  /** In ARNs. */
  readonly name: string;
  /** How the names of its regions begin. */
  readonly regions: string;
  readonly domain: string;
  /** The region where IAM answers for all of it. */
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

/** @param region "": one of the usual partition */
export function partitionOf(region: string): Partition {
  return OTHERS.find(({ regions }) => region.startsWith(regions)) ?? USUAL;
}

/** @returns the region where IAM knows what this ARN names */
export function homeOf(arn: string): string {
  const [, partition] = arn.split(":");
  return (OTHERS.find(({ name }) => name === partition) ?? USUAL).home;
}
