// Calls of DynamoDB (https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/). They are repeated
// while the capacity of the table is exceeded.

import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { PATIENCE_MS, whileThrottled } from "#integrations/clouds/while-throttled.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import { type AwsAccount, awsAccess } from "../aws-access.ts";
import type { CloudAccess } from "../cloud-access.ts";

export interface DynamodbApiOptions extends AwsAccount {
  readonly address: string;
  readonly table: string;
}

export class DynamodbApi {
  readonly #access: CloudAccess<AwsCredentials>;
  readonly #table: string;
  readonly #pause: Pause;
  #isClosed = false;

  constructor(options: DynamodbApiOptions) {
    this.#access = awsAccess({ ...options, name: "DynamoDB", service: "dynamodb" });
    this.#table = options.table;
    this.#pause = options.context.pause;
  }

  /** A call that is about the table. @throws ServiceRejection, TransportError */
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

/** What DynamoDB says if it has processed none of them. */
const UNPROCESSED = {
  status: 400,
  code: "ProvisionedThroughputExceededException",
  said: "some items were not processed",
};
