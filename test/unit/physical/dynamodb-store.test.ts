import assert from "node:assert/strict";
import { test } from "node:test";
import { openStore, storeSettings } from "#apps/server/consensus/open-store.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { type AwsAccount, awsAccess } from "#physical/aws-access.ts";
import { DynamodbStore, type DynamodbStoreOptions } from "#physical/dynamodb/dynamodb-store.ts";
import { BusyDynamodb } from "#test/aws/busy-dynamodb.ts";
import { type Keys, Moto, motoMissing, policy } from "#test/aws/moto.ts";
import { startSerialProxy } from "#test/aws/serial-proxy.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { runStoreContract } from "../../conformance/shared-store-contract.ts";
import { decide } from "../config/decide.ts";

function accountOf({ id, secret, token }: Keys): AwsAccount {
  const value = { accessKeyId: id, secretAccessKey: secret, sessionToken: token };
  const obtain = async () => ({ value, endsAtMs: undefined });
  const credentials = { obtain, files: [], isAboutCredentials: () => false };
  return { region: "us-east-1", credentials, context: cloudContext(), tls: {}, maxConnections: 4 };
}

function storeIn(server: Moto, more: Partial<DynamodbStoreOptions> = {}): Promise<DynamodbStore> {
  const where = { address: server.origin, table: "vault", capacity: undefined };
  return DynamodbStore.open({ ...accountOf(server.admin), ...where, ...more });
}

/** Asks what the store itself never does. */
async function ask<FakeResponse>(server: Moto, action: string, input: object): Promise<FakeResponse> {
  const service = { name: "DynamoDB", service: "dynamodb", address: server.origin };
  const access = awsAccess({ ...accountOf(server.admin), ...service });
  const { body } = await access.send({
    method: "POST",
    target: "/",
    headers: [
      ["Content-Type", "application/x-amz-json-1.0"],
      ["X-Amz-Target", `DynamoDB_20120810.${action}`],
    ],
    body: utf8(JSON.stringify(input)),
  });
  access.close();
  return JSON.parse(Buffer.from(body).toString()) as FakeResponse;
}

interface Described {
  readonly Table: {
    readonly BillingModeSummary?: { readonly BillingMode: string };
    readonly ProvisionedThroughput: {
      readonly ReadCapacityUnits: number;
      readonly WriteCapacityUnits: number;
    };
  };
}

runStoreContract({
  name: "DynamoDB",
  skip: motoMissing(),
  start: async () => {
    const stack = new AsyncDisposableStack();
    const moto = stack.use(await Moto.start());
    return Object.assign(stack, { moto, proxy: stack.use(await startSerialProxy(moto.origin)) });
  },
  portOf: ({ proxy }) => Number(new URL(proxy.origin).port),
  open: ({ moto }, table, port) => storeIn(moto, { table, address: `http://127.0.0.1:${port}` }),
  more: (started) => {
    const server = () => started().moto;
    test("a missing table is created, paid per request or with the capacity that is set", async () => {
      await (await storeIn(server(), { table: "on-demand" })).close();
      await (await storeIn(server(), { table: "provisioned", capacity: { read: 7, write: 9 } })).close();
      const onDemand = await ask<Described>(server(), "DescribeTable", { TableName: "on-demand" });
      assert.equal(onDemand.Table.BillingModeSummary?.BillingMode, "PAY_PER_REQUEST");
      const provisioned = await ask<Described>(server(), "DescribeTable", { TableName: "provisioned" });
      assert.equal(provisioned.Table.ProvisionedThroughput.ReadCapacityUnits, 7);
      assert.equal(provisioned.Table.ProvisionedThroughput.WriteCapacityUnits, 9);
    });

    test("Vault's variables configure it", async () => {
      const environment = {
        AWS_DYNAMODB_ENDPOINT: server().origin,
        AWS_DYNAMODB_TABLE: "by-variables",
        AWS_DEFAULT_REGION: "eu-central-1",
        AWS_ACCESS_KEY_ID: server().admin.id,
        AWS_SECRET_ACCESS_KEY: server().admin.secret,
      };
      const text = 'storage "dynamodb" { metadata_endpoint = "off" }\nlistener "tcp" { tls_disable = true }';
      const { config } = decide(text, { environment });
      const settings = storeSettings(config?.storage.sharedStore) ?? assert.fail("no store is configured");
      const store = await openStore(settings, () => {});
      assert.equal(await store.create("log/01", utf8("one")), true);
      await store.close();
    });

    test("read-only access creates no table", async () => {
      const looking = storeIn(server(), { table: "absent", isReadOnly: true });
      await assert.rejects(looking, /table absent does not exist yet/);
      await assert.rejects(ask(server(), "DescribeTable", { TableName: "absent" }), /ResourceNotFound/);
    });

    test("an account that may create no table is told the command", async () => {
      await server().iam("CreateUser", { UserName: "small" });
      await server().iam("PutUserPolicy", {
        UserName: "small",
        PolicyName: "items",
        PolicyDocument: policy("dynamodb:GetItem", "*"),
      });
      const account = accountOf(await server().newKey("small"));
      await assert.rejects(
        storeIn(server(), { ...account, table: "wanted" }),
        /table wanted does not exist, and this account may not create it. Run: aws dynamodb create-table --table-name wanted --attribute-definitions AttributeName=Path/,
      );
    });

    test("a table of another layout is rejected with the right one", async () => {
      await ask(server(), "CreateTable", {
        TableName: "foreign",
        AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
        KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
        BillingMode: "PAY_PER_REQUEST",
      });
      await assert.rejects(
        storeIn(server(), { table: "foreign" }),
        /table foreign cannot be used: its partition key must be Path and its sort key Key/,
      );
    });

    test("many large records are listed and removed over several pages", async () => {
      const store = await storeIn(server(), { table: "pages" });
      const value = new Uint8Array(store.maxValueBytes).fill(0xa7);
      const keys = Array.from({ length: 8 }, (_, at) => `log/0${at}`);
      for (const key of keys) await store.put(key, value);
      const listed = await store.list({ after: "log/00", before: "log/~" }, 6);
      assert.deepEqual(
        listed.map(({ key }) => key),
        keys.slice(1, 7),
      );
      await store.remove({ after: "log/", before: "log/07" });
      const left = await store.list({ after: "log/", before: "log/~" }, 10);
      assert.deepEqual(
        left.map(({ key }) => key),
        ["log/07"],
      );
      await store.close();
    });

    test("requests beyond the capacity are repeated, and so is the rest of a batch", async () => {
      await fetch(`${server().origin}/moto-api/reset-auth`, { method: "POST", body: "1000000" });
      await using busy = await BusyDynamodb.start(server().origin);
      const store = await storeIn(server(), { address: busy.origin, table: "busy" });
      busy.rejections = 3;
      assert.equal(await store.create("log/01", utf8("one")), true);
      assert.equal(await store.create("log/01", utf8("other")), false);
      for (const key of ["log/02", "log/03", "log/04", "log/05"]) await store.put(key, utf8(key));
      busy.asked.length = 0;
      await store.remove({ after: "log/", before: "log/~" });
      assert.deepEqual(busy.asked, ["Query", ...Array(3).fill("BatchWriteItem")]);
      assert.deepEqual(await store.list({ after: "log/", before: "log/~" }, 10), []);
      busy.rejections = Number.POSITIVE_INFINITY;
      const failure = await store.create("log/06", utf8("six")).catch((error: Error) => error);
      assert.ok(failure instanceof Error);
      assert.match(failure.message, /ProvisionedThroughputExceeded.*throughput for the table was exceeded/);
      assert.equal(store.faultOf(failure), "refusing");
      await store.close();
    });
  },
});
