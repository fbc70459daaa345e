// A plugin of Vault, written from its protocol alone: an engine or an auth method. Its accounts are files in the folder `LEDGER`, so a
// test sees what is left of them.
import { appendFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import * as pb from "#proto/plugin-backend_pb.js";
import { type HostStorage, type Mount, type PluginHandler, servePlugin } from "./serve-plugin.ts";

const { LEDGER = "" } = process.env;
const SECOND = 1_000_000_000n;
const TTL = { TTL: 600n * SECOND, MaxTTL: 3600n * SECOND, renewable: true };

type Asked = pb.Request & { readonly values: Record<string, string> };
type FakeResponse =
  | {
      response?: MessageInitShape<typeof pb.ResponseSchema>;
      err?: MessageInitShape<typeof pb.ProtoErrorSchema>;
    }
  | undefined;

const json = (value: unknown) =>
  utf8(JSON.stringify(value, (_, one) => (typeof one === "bigint" ? Number(one) : one)));
const data = (value: unknown): FakeResponse => ({ response: { data: json(value) } });
const rejected = (errType: number, errMsg: string): FakeResponse => ({ err: { errType, errMsg } });

function account(name: string): string {
  mkdirSync(LEDGER, { recursive: true });
  return join(LEDGER, name);
}

/** Notes first what it is about to make, as plugins do with accounts. */
async function makeAccount(storage: HostStorage, role: string): Promise<FakeResponse> {
  const name = `${role}-${Date.now().toString(36)}-${Math.random().toString(36).slice(2, 8)}`;
  await storage.put(`wal/${name}`, utf8(name));
  writeFileSync(account(name), role);
  appendFileSync(`${LEDGER}-history`, `${role}\n`);
  await storage.delete(`wal/${name}`);
  if (role === "crash") process.exit(3);
  if (role === "slow") await new Promise(() => {});
  return {
    response: {
      data: json({ account: name }),
      secret: { internalData: JSON.stringify({ name }), leaseOptions: TTL },
    },
  };
}

async function changesOf(storage: HostStorage): Promise<number> {
  const stored = await storage.get("changes");
  return stored ? Number(utf8Text(stored)) : 0;
}

/** Removes accounts that were noted, and of which the note was never deleted. With `LEDGER_WAITS=1` it has to be told to do so immediately. */
async function rollBack(
  storage: HostStorage,
  { immediate }: { readonly immediate?: unknown },
): Promise<FakeResponse> {
  if (process.env.LEDGER_WAITS === "1" && immediate !== true) return undefined;
  for (const name of await storage.list("wal/")) {
    rmSync(account(name), { force: true });
    await storage.delete(`wal/${name}`);
  }
  return undefined;
}

const LOGIN = {
  displayName: "ada",
  policies: ["default", "readers"],
  leaseOptions: { TTL: 600n * SECOND, MaxTTL: 3600n * SECOND, renewable: true },
  alias: { name: "ada" },
  internalData: "{}",
};

/** A minute more with each renewal, which it counts in its internal data. */
function renewed(auth: pb.Auth): pb.Auth {
  const renewals = 1 + (JSON.parse(auth.internalData || "{}").renewals ?? 0);
  const TTL = BigInt(600 + 60 * renewals) * SECOND;
  const leaseOptions = create(pb.LeaseOptionsSchema, { ...LOGIN.leaseOptions, TTL });
  return Object.assign(auth, { leaseOptions, internalData: JSON.stringify({ renewals }) });
}

const OPERATIONS: Record<string, (asked: Asked, mount: Mount) => Promise<FakeResponse> | FakeResponse> = {
  async notes({ operation, path = "", values, data: body }, { storage }) {
    if (operation === "list") return data({ keys: await storage.list(path) });
    if (operation === "read") {
      const found = await storage.get(path);
      return found && { response: { data: found } };
    }
    if (operation === "delete") await storage.delete(path);
    else if (values.text === "bad") return { response: { data: json({ error: "this text is not wanted" }) } };
    else await storage.put(path, body ?? utf8("{}"));
    return undefined;
  },
  creds: ({ path = "" }, { storage }) => makeAccount(storage, path.slice("creds/".length)),
  login: ({ values }) =>
    values.password === "right" ? { response: { auth: LOGIN } } : rejected(8, "permission denied"),
  caller: ({ displayName, operation, values, headers, mountPoint }, { uuid }) =>
    data({ displayName, operation, values, headers: Object.keys(headers ?? {}), mountPoint, uuid }),
  authenticated: () => ({ response: { auth: LOGIN } }),
  users: () => ({
    response: { data: utf8('{"keys":["a","b"],"key_info":{"a":{"id":9007199254740993},"b":{"id":2}}}') },
  }),
  admin: () => data({ isSecret: true }),
  served: (_, mount) => data({ mounts: mount.served() }),
  async wrapped({ values }, { ask }) {
    const wanted = { data: JSON.stringify(values), TTL: 60n * SECOND, JWT: false };
    const { wrapInfo } = await ask(
      "ResponseWrapData",
      [pb.ResponseWrapDataArgsSchema, pb.ResponseWrapDataReplySchema],
      wanted,
    );
    return data({ token: wrapInfo.token });
  },
  async identity(_, { ask }) {
    const messages = [pb.GenerateIdentityTokenRequestSchema, pb.GenerateIdentityTokenResponseSchema] as const;
    const { token, ttl } = await ask("GenerateIdentityToken", messages, { audience: "a cloud", ttl: 120 });
    return data({ token, ttl });
  },
  async password({ path = "" }, { ask }) {
    const messages = [
      pb.GeneratePasswordFromPolicyRequestSchema,
      pb.GeneratePasswordFromPolicyReplySchema,
    ] as const;
    return data(await ask("GeneratePasswordFromPolicy", messages, { policyName: path.split("/")[1] }));
  },
  async person({ entityId }, { ask }) {
    const { entity } = await ask("EntityInfo", [pb.EntityInfoArgsSchema, pb.EntityInfoReplySchema], {
      entityId,
    });
    return data({ name: entity?.name ?? "" });
  },
  async changing({ operation, path, values }, { ask, storage }) {
    if (operation === "read") return data({ changes: await changesOf(storage) });
    const messages = [
      pb.RegisterRotationJobRequestSchema,
      pb.RegisterRotationJobWithResponseReplySchema,
    ] as const;
    const job = { path, rotationPeriod: Number(values.period) };
    return ask("RegisterRotationJobWithResponse", messages, { job }).then(
      ({ info }) => data(info),
      (error) => rejected(7, error.message),
    );
  },
  hang: () => new Promise(() => {}),
  crash: () => process.exit(2),
  flood() {
    for (let line = 0; line < 20_000; line++) process.stderr.write(`line ${line}\n`);
    return data({ isFlooded: true });
  },
};

const HELP = {
  help: "## DESCRIPTION\n\nA ledger.",
  openapi: { openapi: "3.0.2", paths: { "/notes/{name}": { get: { summary: "Read a note." } } } },
};

const handle: PluginHandler = async (request, mount) => {
  const { operation = "", path = "" } = request;
  const values = request.data?.length ? JSON.parse(utf8Text(request.data)) : {};
  if (operation === "rollback") return rollBack(mount.storage, values);
  if (operation === "help") return data(HELP);
  if (operation === "rotate") {
    await mount.storage.put("changes", utf8(String(1 + (await changesOf(mount.storage)))));
    return undefined;
  }
  if (operation === "renew" && request.auth) return { response: { auth: renewed(request.auth) } };
  if (operation === "renew" && request.secret?.leaseOptions) {
    request.secret.leaseOptions.TTL = 1200n * SECOND;
    return { response: { secret: request.secret } };
  }
  if (operation === "revoke") {
    const { name } = JSON.parse(request.secret?.internalData ?? "{}");
    if (!readdirSync(LEDGER).includes(name)) return rejected(0, `no account ${name}`);
    rmSync(account(name));
    return undefined;
  }
  const run = OPERATIONS[path.split("/", 1)[0] ?? ""];
  return run ? run({ ...request, values }, mount) : rejected(6, "unsupported path");
};

servePlugin({
  handle,
  exists: async ({ path = "" }, { storage }) =>
    path.startsWith("notes/") ? (await storage.get(path)) !== undefined : undefined,
  paths: {
    unauthenticated: ["login", "public/*", ...(process.env.LEDGER_OPEN_NOTES === "1" ? ["notes/*"] : [])],
    root: ["admin/*"],
  },
});
