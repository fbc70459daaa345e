// The shared log in a table of DynamoDB, with Vault's layout: the keys `Path` and `Key`, bytes in `Value`.
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { PATIENCE_MS, whileThrottled } from "#integrations/clouds/while-throttled.ts";
import { decodeBase64, EMPTY_BYTES, encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { type AwsAccount, awsAccess } from "../aws-access.ts";
import type { CloudAccess } from "../cloud-access.ts";
import { classifyBy } from "../fault-of.ts";
import { MissingTableError } from "../missing-table.ts";
import { writeAndCheck } from "../write-and-check.ts";

interface DynamodbApiOptions extends AwsAccount {
  readonly address: string;
  readonly table: string;
}

/**
 * Calls DynamoDB (https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/) and retries while the
 * table's capacity is exceeded.
 */
class DynamodbApi {
  readonly #access: CloudAccess<AwsCredentials>;
  readonly #table: string;
  readonly #pause: Pause;
  #isClosed = false;

  constructor(options: DynamodbApiOptions) {
    this.#access = awsAccess({ ...options, name: "DynamoDB", service: "dynamodb" });
    this.#table = options.table;
    this.#pause = options.context.pause;
  }

  /** Calls an operation on the table. @throws ServiceRejection, TransportError */
  call<ServerResponse>(
    action: string,
    input: object,
    patienceMs = PATIENCE_MS.short,
  ): Promise<ServerResponse> {
    return this.#repeated(patienceMs, () =>
      this.#send<ServerResponse>(action, { TableName: this.#table, ...input }),
    );
  }

  /** @param requests at most 25 @throws as `call` */
  async writeBatch(requests: readonly object[]): Promise<void> {
    let left = requests;
    await this.#repeated(PATIENCE_MS.long, async () => {
      const { UnprocessedItems: rest = {} } = await this.#send<BatchResponse>("BatchWriteItem", {
        RequestItems: { [this.#table]: left },
      });
      left = rest[this.#table] ?? [];
      if (left.length > 0) throw new ServiceRejection("DynamoDB", UNPROCESSED);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#access.close();
  }

  #repeated<ServerResponse>(
    patienceMs: number,
    send: () => Promise<ServerResponse>,
  ): Promise<ServerResponse> {
    return whileThrottled({ pause: this.#pause, patienceMs, isClosed: () => this.#isClosed }, send);
  }

  async #send<ServerResponse>(action: string, input: object): Promise<ServerResponse> {
    const { body } = await this.#access.send({
      method: "POST",
      target: "/",
      headers: [
        ["Content-Type", "application/x-amz-json-1.0"],
        ["X-Amz-Target", `DynamoDB_20120810.${action}`],
      ],
      body: utf8(JSON.stringify(input)),
    });
    return JSON.parse(utf8Text(body)) as ServerResponse;
  }
}

interface BatchResponse {
  readonly UnprocessedItems?: Readonly<Record<string, readonly object[]>>;
}

/** DynamoDB's error when it has processed no item of a batch. */
const UNPROCESSED = {
  status: 400,
  code: "ProvisionedThroughputExceededException",
  said: "some items were not processed",
};

export interface DynamodbStoreOptions extends DynamodbApiOptions {
  /** Used if this store creates the table; `undefined`: on-demand billing. */
  readonly capacity: TableCapacity | undefined;
  /** Read-only access: a missing table is not created. */
  readonly isReadOnly?: boolean;
}

interface Text {
  readonly S: string;
}

interface ItemKey {
  readonly Path: Text;
  readonly Key: Text;
}

interface Item extends ItemKey {
  readonly Value?: { readonly B: string };
}

interface Page {
  readonly Items?: readonly Item[];
  readonly LastEvaluatedKey?: ItemKey;
}

/** Keys included (https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Constraints.html). */
const MAX_VALUE_BYTES = 384 * 1024;
/** Number of items that one request can delete. */
const MAX_BATCH = 25;
const SIGNS = { rejecting: /returned 4\d\d|credentials/ };
const ROOT = "coffer/";
/** Keys must not be empty. This sorts before all names. */
const BEFORE_ALL = " ";
const CREATION_MS = 120_000;
const CREATION_LOOK_MS = 500;

export class DynamodbStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #api: DynamodbApi;

  private constructor(options: DynamodbStoreOptions) {
    this.#api = new DynamodbApi(options);
  }

  /** @throws Error: no response or access, or the table cannot be created or has another layout */
  static async open(options: DynamodbStoreOptions): Promise<DynamodbStore> {
    const { table, capacity, isReadOnly, context } = options;
    const store = new DynamodbStore(options);
    try {
      if (await store.#hasTable(table)) return store;
      if (isReadOnly) throw new MissingTableError(table);
      await makeTable(store.#api, table, capacity);
      await store.#waitForTable(table, context.pause);
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const input = { Key: keyOf(key), ConsistentRead: true };
    const { Item: item } = await this.#api.call<{ readonly Item?: Item }>("GetItem", input);
    return item && valueIn(item);
  }

  async list(range: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const found: StoreRecord[] = [];
    for await (const items of this.#pages(range, limit)) {
      for (const item of items) found.push({ key: nameOf(item), value: valueIn(item) });
      if (found.length >= limit) break;
    }
    return found.slice(0, limit);
  }

  create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    const condition = {
      ConditionExpression: "attribute_not_exists(#path)",
      ExpressionAttributeNames: { "#path": "Path" },
    };
    return writeAndCheck(this, this.#putIf(key, value, condition), after);
  }

  replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    return this.#putIf(key, value, {
      ConditionExpression: "#value = :before",
      ExpressionAttributeNames: { "#value": "Value" },
      ExpressionAttributeValues: { ":before": { B: encodeBase64(before) } },
    });
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    await this.#api.call("PutItem", { Item: itemOf(key, value) }, PATIENCE_MS.long);
  }

  async remove(range: StoreRange): Promise<void> {
    for await (const items of this.#pages(range, MAX_BATCH - 1)) {
      const requests = items.map(({ Path, Key }) => ({ DeleteRequest: { Key: { Path, Key } } }));
      if (requests.length > 0) await this.#api.writeBatch(requests);
    }
  }

  async close(): Promise<void> {
    this.#api.close();
  }

  async #hasTable(table: string): Promise<boolean> {
    try {
      await this.get("cluster/lease");
      return true;
    } catch (error) {
      const code = error instanceof ServiceRejection ? error.code : "";
      if (code === "ResourceNotFoundException") return false;
      if (code !== "ValidationException") throw error;
      const layout = "its partition key must be Path and its sort key Key, both strings";
      throw new Error(`table ${table} cannot be used: ${layout}`, { cause: error });
    }
  }

  /** A new table takes requests after some seconds. */
  async #waitForTable(table: string, pause: Pause): Promise<void> {
    for (let waitedMs = 0; !(await this.#hasTable(table)); waitedMs += CREATION_LOOK_MS) {
      if (waitedMs >= CREATION_MS) throw new Error(`table ${table} was created, but cannot be used yet`);
      await pause(CREATION_LOOK_MS);
    }
  }

  async #putIf(key: string, value: Uint8Array, condition: object): Promise<boolean> {
    try {
      await this.#api.call("PutItem", { Item: itemOf(key, value), ...condition });
      return true;
    } catch (error) {
      if (error instanceof ServiceRejection && error.code === "ConditionalCheckFailedException") return false;
      throw error;
    }
  }

  /** Pages of at most `limit + 1` items and 1 MB. One may be empty although another one follows. */
  async *#pages({ after, before }: StoreRange, limit: number): AsyncIterable<readonly Item[]> {
    const { Path: path, Key: first } = keyOf(after);
    const query = {
      // A condition can have either one exclusive bound or two inclusive ones.
      KeyConditionExpression: "#path = :path AND #key BETWEEN :after AND :before",
      ExpressionAttributeNames: { "#path": "Path", "#key": "Key" },
      ExpressionAttributeValues: {
        ":path": path,
        ":after": { S: first.S || BEFORE_ALL },
        ":before": keyOf(before).Key,
      },
      ConsistentRead: true,
      Limit: limit + 1,
    };
    let from: ItemKey | undefined;
    do {
      const input = from ? { ...query, ExclusiveStartKey: from } : query;
      const { Items: items = [], LastEvaluatedKey: last } = await this.#api.call<Page>("Query", input);
      yield items.filter((item) => nameOf(item) > after && nameOf(item) < before);
      from = last;
    } while (from);
  }
}

function keyOf(key: string): ItemKey {
  const at = key.indexOf("/");
  return { Path: { S: ROOT + key.slice(0, at) }, Key: { S: key.slice(at + 1) } };
}

function nameOf({ Path: path, Key: key }: ItemKey): string {
  return `${path.S.slice(ROOT.length)}/${key.S}`;
}

function itemOf(key: string, value: Uint8Array): Item {
  return { ...keyOf(key), Value: { B: encodeBase64(value) } };
}

function valueIn({ Value: value }: Item): Uint8Array {
  return decodeBase64(value?.B ?? "") ?? EMPTY_BYTES;
}

interface TableCapacity {
  /** Units a second, as AWS counts provisioned capacity. */
  readonly read: number;
  readonly write: number;
}

const LAYOUT = {
  AttributeDefinitions: [
    { AttributeName: "Path", AttributeType: "S" },
    { AttributeName: "Key", AttributeType: "S" },
  ],
  KeySchema: [
    { AttributeName: "Path", KeyType: "HASH" },
    { AttributeName: "Key", KeyType: "RANGE" },
  ],
};

const FLAGS =
  "--attribute-definitions AttributeName=Path,AttributeType=S AttributeName=Key,AttributeType=S " +
  "--key-schema AttributeName=Path,KeyType=HASH AttributeName=Key,KeyType=RANGE --billing-mode PAY_PER_REQUEST";

/** Another node is creating it. */
const IN_USE = "ResourceInUseException";

/** @param capacity `undefined`: paid per request @throws Error that says how to create the table */
async function makeTable(
  api: DynamodbApi,
  table: string,
  capacity: TableCapacity | undefined,
): Promise<void> {
  const billing = capacity
    ? {
        BillingMode: "PROVISIONED",
        ProvisionedThroughput: { ReadCapacityUnits: capacity.read, WriteCapacityUnits: capacity.write },
      }
    : { BillingMode: "PAY_PER_REQUEST" };
  try {
    await api.call("CreateTable", { ...LAYOUT, ...billing }, PATIENCE_MS.long);
  } catch (error) {
    if (!(error instanceof ServiceRejection)) throw error;
    if (error.code === IN_USE) return;
    if (!error.code.startsWith("AccessDenied")) throw error;
    throw new Error(
      `table ${table} does not exist, and this account may not create it. Run: aws dynamodb create-table --table-name ${table} ${FLAGS}`,
      { cause: error },
    );
  }
}
