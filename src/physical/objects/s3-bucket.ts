// A bucket of S3, or of another object store with conditional writes
// (https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html).
import { Readable } from "node:stream";
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import { textIn, xmlElements, xmlOf, xmlText } from "#integrations/clouds/xml-text.ts";
import { encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { md5OfAll } from "#lib/crypto/hash-function.ts";
import { type AwsAccount, awsAccess } from "../aws-access.ts";
import type { CloudAccess, StoreHeaders } from "../cloud-access.ts";
import type { LargeBody, StoreBody, StoreResponse } from "../http-access.ts";
import { afterPrefix, ListingProgress } from "./listing.ts";
import type {
  ObjectCalls,
  ObjectFolder,
  ObjectVersion,
  StoredObject,
  WriteCondition,
} from "./object-store.ts";

export interface S3BucketOptions extends AwsAccount {
  /** URL of the bucket, which is part of the host name or the path. */
  readonly address: string;
  readonly kmsKeyId: string | undefined;
  /** Server-side encryption without a customer key. */
  readonly encryption?: "AES256" | "aws:kms" | undefined;
  /** Larger content is sent in parts of this size. */
  readonly partBytes?: number;
}

/** S3 accepts 5 GiB per request, and 10,000 parts. */
const PART_BYTES = 512 * 1024 * 1024;

const MAX_PAGE = 1000;
const NOT_FOUND = 404;
const PRECONDITION_FAILED = 412;

export class S3Bucket implements ObjectCalls {
  /** Patterns for the status or code in an error message. */
  readonly faults = {
    full: /returned 507|QuotaExceeded|StorageFull/,
    rejecting: /returned 4\d\d|credentials/,
  };
  readonly foreignVersion = '"0"';
  readonly #access: CloudAccess<AwsCredentials>;
  readonly #encryption: StoreHeaders;
  readonly #partBytes: number;

  constructor(options: S3BucketOptions) {
    const { kmsKeyId, encryption = kmsKeyId && "aws:kms", partBytes = PART_BYTES } = options;
    this.#partBytes = partBytes;
    this.#access = awsAccess({ ...options, name: "S3", service: "s3" });
    this.#encryption = [
      ...(encryption ? [["x-amz-server-side-encryption", encryption] as const] : []),
      ...(kmsKeyId ? [["x-amz-server-side-encryption-aws-kms-key-id", kmsKeyId] as const] : []),
    ];
  }

  async read(name: string): Promise<StoredObject | undefined> {
    const response = await this.#access.send({ method: "GET", target: targetOf(name) }, [NOT_FOUND]);
    return response.status === NOT_FOUND ? undefined : { version: versionIn(response), value: response.body };
  }

  open(name: string): Promise<AsyncIterable<Uint8Array>> {
    return this.#access.open({ method: "GET", target: targetOf(name) });
  }

  async write(name: string, value: StoreBody, condition: WriteCondition): Promise<ObjectVersion | undefined> {
    if (!(value instanceof Uint8Array) && value.length > this.#partBytes)
      return await this.#writeParts(name, value);
    const { headers, rejected } = conditional(condition);
    const response = await this.#access.send(
      {
        method: "PUT",
        target: targetOf(name),
        headers: [...headers, ...this.#encryption, ...(await sumOf(value))],
        body: value,
      },
      rejected,
    );
    return rejected.includes(response.status) ? undefined : versionIn(response);
  }

  /** The object appears with the last step, and nothing of it is kept after a failure. */
  async #writeParts(name: string, value: LargeBody): Promise<ObjectVersion> {
    const target = targetOf(name);
    const post = async (query: string, body?: Uint8Array) => {
      // Sent as a stream, which has only a stall timeout: S3 may take minutes to join the parts.
      const content = body
        ? { body: { length: body.length, open: () => Readable.from([body]) } }
        : { headers: this.#encryption };
      const response = await this.#access.send({ method: "POST", target: `${target}?${query}`, ...content });
      return utf8Text(response.body);
    };
    const upload = new URLSearchParams({ uploadId: xmlText(await post("uploads="), "UploadId") ?? "" });
    try {
      const parts: string[] = [];
      for (let start = 0; start < value.length; start += this.#partBytes) {
        const end = Math.min(start + this.#partBytes, value.length) - 1;
        const body = { length: end - start + 1, open: () => value.open({ start, end }) };
        const query = `partNumber=${parts.length + 1}&${upload}`;
        const put = {
          method: "PUT",
          target: `${target}?${query}`,
          headers: await sumOf(body),
          body,
        } as const;
        const response = await this.#access.send(put);
        parts.push(
          `<Part><PartNumber>${parts.length + 1}</PartNumber><ETag>${versionIn(response)}</ETag></Part>`,
        );
      }
      const list = `<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`;
      const made = await post(String(upload), utf8(list));
      // S3 sends status 200 before it finishes, so only the body shows success.
      const version = xmlText(made, "ETag");
      if (version === undefined)
        throw new Error(`S3 did not complete the multipart upload: ${xmlText(made, "Message")}`);
      return version;
    } catch (error) {
      await this.#access.send({ method: "DELETE", target: `${target}?${upload}` }).catch(() => undefined);
      throw error;
    }
  }

  async list({ folder, after }: ObjectFolder, limit: number): Promise<readonly string[]> {
    const names: string[] = [];
    const progress = new ListingProgress("S3");
    let position: Record<string, string> = after === "" ? {} : { "start-after": folder + after };
    while (names.length < limit) {
      const size = String(Math.min(limit - names.length, MAX_PAGE));
      const query = new URLSearchParams({ "list-type": "2", "max-keys": size, prefix: folder, ...position });
      const { body } = await this.#access.send({ method: "GET", target: `/?${query}` });
      const xml = xmlOf(utf8Text(body));
      const keys = xmlElements(xml, "Key").map(textIn);
      // An object named like the folder itself is a directory marker.
      names.push(...keys.map((key) => afterPrefix(key, folder)).filter((name) => name !== ""));
      if (xmlText(xml, "IsTruncated") !== "true") break;
      const token = xmlText(xml, "NextContinuationToken");
      // Some S3-compatible stores send no token.
      position = token
        ? { "continuation-token": token }
        : { "start-after": folder + (names.at(-1) ?? after) };
      progress.follow(JSON.stringify(position), keys.length);
    }
    return names.slice(0, limit);
  }

  async delete(name: string): Promise<void> {
    await this.#access.send({ method: "DELETE", target: targetOf(name) }, [NOT_FOUND]);
  }

  close(): void {
    this.#access.close();
  }
}

/** Also returns the statuses that mean that the condition is not met. */
function conditional(condition: WriteCondition): {
  readonly headers: StoreHeaders;
  readonly rejected: readonly number[];
} {
  if (condition === "anything") return { headers: [], rejected: [] };
  if (condition === "nothing") return { headers: [["If-None-Match", "*"]], rejected: [PRECONDITION_FAILED] };
  return { headers: [["If-Match", condition.version]], rejected: [PRECONDITION_FAILED, NOT_FOUND] };
}

/** A bucket with Object Lock requires a checksum. The signature provides one only for small objects. */
async function sumOf(body: StoreBody): Promise<StoreHeaders> {
  return body instanceof Uint8Array ? [] : [["Content-MD5", encodeBase64(await md5OfAll(body.open()))]];
}

function versionIn({ headers }: StoreResponse): ObjectVersion {
  return String(headers.etag);
}

function targetOf(name: string): string {
  return `/${encodedPath(name)}`;
}
