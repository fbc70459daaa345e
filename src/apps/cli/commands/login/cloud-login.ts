// A login with cloud credentials: the server receives a request signed with them, never the credentials.
import { setTimeout as delay } from "node:timers/promises";
import { aliCloudCredentialsOf, awsCredentialsOf } from "#config/cloud-credentials.ts";
import { type CloudCredentials, proveByCloud } from "#integrations/clouds/login-proof.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { CliError } from "../../cli-error.ts";

/** Arguments with credentials, by the names in Vault's client. */
const CREDENTIALS = {
  aws: {
    aws_access_key_id: "access_key",
    aws_secret_access_key: "secret_key",
    aws_security_token: "session_token",
  },
  alicloud: { access_key: "access_key", secret_key: "secret_key", security_token: "security_token" },
} as const;

export type Cloud = keyof typeof CREDENTIALS;

type Variables = Readonly<Record<string, string | undefined>>;

/** @returns the login's parameters. @throws CliError */
export async function dataOfCloud(
  cloud: Cloud,
  data: JsonObject,
  environment: Variables,
): Promise<JsonObject> {
  const { role = "", region = "", header_value: serverId = "", ...others } = data;
  const names: Readonly<Record<string, string>> = CREDENTIALS[cloud];
  const unknown = Object.keys(others).find((name) => !Object.hasOwn(names, name));
  if (unknown !== undefined)
    throw new CliError(`Error authenticating: ${unknown} is unknown for -method=${cloud}`);
  const values = Object.fromEntries(
    Object.entries(others).map(([name, value]) => [names[name] ?? name, String(value)]),
  );
  const egress = new MountEgress({ proxy: proxyOfEnvironment(environment) });
  try {
    const given = { values, environment, sessionName: "coffer-login" };
    const context = { egress, pause: async (ms: number) => delay(ms), wallMs: () => Date.now() };
    const options = { region: String(region), serverId: String(serverId) };
    const proof = await proveByCloud(credentialsOf(cloud, given, options.region), options, context);
    return { ...(role !== "" && { role }), ...proof };
  } catch (error) {
    throw new CliError(`Error authenticating: ${(error as Error).message}`, 2);
  } finally {
    egress.close();
  }
}

function credentialsOf(
  cloud: Cloud,
  given: Parameters<typeof awsCredentialsOf>[0],
  region: string,
): CloudCredentials {
  if (cloud === "aws") return { cloud, ...awsCredentialsOf(given) };
  const sts = `https://${region === "" ? "sts" : `sts.${region}`}.aliyuncs.com`;
  return { cloud, ...aliCloudCredentialsOf(given, sts) };
}
