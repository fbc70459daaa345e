// moto (https://docs.getmoto.org): AWS on this machine, which checks signatures and the permissions of anyone who signs.
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import { iamApi, queryAws, stsApi } from "#integrations/clouds/aws/aws-query.ts";
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { Secret } from "#lib/base/secret.ts";
import { cloudContext } from "../cloud-context.ts";
import { missing } from "../databases/database-process.ts";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";
import { until } from "../until.ts";

/** Where the gate installs it. */
const INSTALLED = join(homedir(), ".cache/coffer-tests/moto/bin/moto_server");
const PROGRAM = [
  INSTALLED,
  ...(process.env.PATH ?? "").split(delimiter).map((folder) => join(folder, "moto_server")),
].find((path) => existsSync(path));

/** For node:test: false, or why the test is skipped. */
export const motoMissing = (): string | false => (PROGRAM === undefined ? missing("moto_server") : false);

const START_MS = 120_000;
/** The requests that `start` makes before anybody has permissions. */
const SET_UP_REQUESTS = 4;

export const ALL_RIGHTS = policy("*", "*");

export function policy(Action: string, Resource: string): string {
  return JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", Action, Resource }] });
}

export interface Keys {
  readonly id: string;
  readonly secret: string;
  readonly token?: string;
}

export class Moto implements AsyncDisposable {
  readonly origin: string;
  readonly #process: PrintingProcess;
  /** Of the user `coffer`, who may do everything. */
  admin: Keys = { id: "nobody", secret: "nothing" };

  private constructor(origin: string, process: PrintingProcess) {
    this.origin = origin;
    this.#process = process;
  }

  static async start(): Promise<Moto> {
    const port = await freePort();
    const env = { INITIAL_NO_AUTH_ACTION_COUNT: String(SET_UP_REQUESTS) };
    const started = new PrintingProcess(PROGRAM ?? "", ["-H", "127.0.0.1", "-p", String(port)], { env });
    const moto = new Moto(`http://127.0.0.1:${port}`, started);
    await until(
      "moto",
      async () => (await fetch(`${moto.origin}/moto-api/data.json`)).ok || undefined,
      START_MS,
    );
    await moto.iam("CreateUser", { UserName: "coffer" });
    const made = await moto.iam("CreatePolicy", { PolicyName: "all", PolicyDocument: ALL_RIGHTS });
    await moto.iam("AttachUserPolicy", { UserName: "coffer", PolicyArn: xmlText(made, "Arn") ?? "" });
    moto.admin = await moto.newKey("coffer");
    return moto;
  }

  iam(action: string, parameters: Record<string, string> = {}, keys = this.admin): Promise<string> {
    return queryAws(accountOf(keys), iamApi("us-east-1", this.origin), {
      action,
      parameters,
      isRepeatable: false,
    });
  }

  async newKey(UserName: string): Promise<Keys> {
    const xml = await this.iam("CreateAccessKey", { UserName });
    return { id: xmlText(xml, "AccessKeyId") ?? "", secret: xmlText(xml, "SecretAccessKey") ?? "" };
  }

  /** @returns the id of a new instance */
  async runInstance(ImageId: string): Promise<string> {
    const xml = await this.#ec2("RunInstances", { ImageId, MinCount: "1", MaxCount: "1" });
    return xmlText(xml, "instanceId") ?? "";
  }

  async tag(instance: string, { Key, Value }: { Key: string; Value: string }): Promise<void> {
    await this.#ec2("CreateTags", { "ResourceId.1": instance, "Tag.1.Key": Key, "Tag.1.Value": Value });
  }

  #ec2(action: string, parameters: Record<string, string>): Promise<string> {
    const api = { service: "ec2", region: "us-east-1", url: this.origin } as const;
    return queryAws(accountOf(this.admin), api, { action, parameters, isRepeatable: false });
  }

  async assume(RoleArn: string, RoleSessionName = "test"): Promise<Keys> {
    const parameters = { RoleArn, RoleSessionName };
    const query = { action: "AssumeRole", parameters, isRepeatable: false };
    const xml = await queryAws(accountOf(this.admin), stsApi("us-east-1", this.origin), query);
    const [id = "", secret = "", token = ""] = ["AccessKeyId", "SecretAccessKey", "SessionToken"].map(
      (name) => xmlText(xml, name)?.trim(),
    );
    return { id, secret, token };
  }

  /** The signatures of the next requests are not checked: moto does that even where AWS looks at a token instead. */
  async admitUnsigned(requests = 1): Promise<void> {
    await fetch(`${this.origin}/moto-api/reset-auth`, { method: "POST", body: String(requests) });
  }

  /** Ids of a user's keys, and whether they are active. */
  async keysOf(UserName: string): Promise<Record<string, boolean>> {
    const xml = await this.iam("ListAccessKeys", { UserName });
    const members = [...xml.matchAll(/<member>([\s\S]*?)<\/member>/g)].map(([, member = ""]) => member);
    return Object.fromEntries(
      members.map((one) => [xmlText(one, "AccessKeyId"), xmlText(one, "Status") === "Active"]),
    );
  }

  /** Whom AWS takes the holder of these keys for; `undefined`: it rejects them. */
  async callerOf(keys: Keys): Promise<string | undefined> {
    try {
      const api = stsApi("us-east-1", this.origin);
      const xml = await queryAws(accountOf(keys), api, { action: "GetCallerIdentity", isRepeatable: false });
      return xmlText(xml, "Arn");
    } catch (error) {
      if (error instanceof ServiceRejection) return undefined;
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGTERM");
  }
}

function accountOf({ id, secret, token }: Keys): CloudAccount<AwsCredentials> {
  const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
  const nowhere = { credentialsPath: undefined, configPath: undefined, profile: "", isRequired: false };
  const keys = {
    id: value(id),
    secret: value(secret),
    sessionToken: token === undefined ? undefined : value(token),
  };
  const others = {
    webIdentity: undefined,
    sharedFile: nowhere,
    container: undefined,
    metadataAddress: undefined,
  };
  const settings = { keys, ...others, stsEndpoint: undefined };
  // moto loads each service when it is first asked for.
  const context = { ...cloudContext(), egress: new MountEgress({ timeoutMs: START_MS }) };
  return new CloudAccount(
    awsCredentialSource(settings, () => "", context),
    context,
  );
}
