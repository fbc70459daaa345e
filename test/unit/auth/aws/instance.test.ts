import assert from "node:assert/strict";
import { test } from "node:test";
import { instanceIn } from "#auth/aws/instance.ts";
import { xmlOf } from "#integrations/clouds/xml-text.ts";

test("an instance's facts do not come from its network interfaces, in any element order", () => {
  const xml = xmlOf(`<DescribeInstancesResponse><reservationSet><item><instancesSet><item>
    <networkInterfaceSet><item>
      <ownerId>other</ownerId><subnetId>other</subnetId><vpcId>other</vpcId>
    </item></networkInterfaceSet>
    <instanceId>i-1</instanceId><imageId>ami-1</imageId><subnetId>subnet-1</subnetId><vpcId>vpc-1</vpcId>
    <instanceState><name>running</name></instanceState>
    <iamInstanceProfile><id>1</id><arn>web</arn></iamInstanceProfile>
    <tagSet><item><value>R&#38;D</value><key>team</key></item></tagSet>
  </item></instancesSet><ownerId>123</ownerId></item></reservationSet></DescribeInstancesResponse>`);
  assert.deepEqual(instanceIn(xml, "i-1"), {
    id: "i-1",
    account: "123",
    image: "ami-1",
    subnet: "subnet-1",
    network: "vpc-1",
    profile: "web",
    tags: new Map([["team", "R&D"]]),
  });
});
