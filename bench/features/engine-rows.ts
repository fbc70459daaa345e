// The rows of secrets engines. `v1/` and `v2/` are mounted on every benchmark's server.
import assert from "node:assert/strict";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { SIGNING_REQUEST, SSH_KEY } from "../load/public-keys.ts";
import { repeat } from "../load/single-requests.ts";
import { directory, requireInstalled } from "./counterparts.ts";
import { BYTES, counts, type Operation, type Row, sized, times } from "./row.ts";
import type { Session } from "./session.ts";

// By default, OpenBao accepts 1,000 strings in a request.
const KEYS = counts(4, 400, "keys");
const ITEMS = counts(5, 400, "items");

const oneValue = (s: Session, size: number): object => ({ value: s.text(size) });
const manyKeys = (s: Session, count: number): object =>
  Object.fromEntries(times(count, (at) => [`key_${at}`, s.text(32)]));
const batchOf = (s: Session, count: number): object[] =>
  times(count, () => ({ plaintext: s.text(32, "base64") }));

function plainRows(name: string, mount: string): Record<string, Row> {
  return {
    ...sized(`${name} write`, BYTES, async (s, size) => () => s.write(`${mount}/written`, oneValue(s, size))),
    ...sized(`${name} read`, BYTES, async (s, size) => {
      const [path, data] = [`${mount}/${s.text(8)}`, oneValue(s, size)];
      await s.write(path, data);
      return async () => assert.deepEqual((await s.read(path)).data, data);
    }),
  };
}

function kv2Write(dataOf: typeof oneValue): (s: Session, size: number) => Promise<Operation> {
  return async (s, size) => {
    const name = s.text(8);
    return async () => {
      const data = dataOf(s, size);
      const cli = { cli: ["kv", "put", `v2/${name}`, "-"], input: JSON.stringify(data) };
      assert.ok((await s.write(`v2/data/${name}`, { data }, cli)).data.version);
    };
  };
}

function kv2Read(dataOf: typeof oneValue): (s: Session, size: number) => Promise<Operation> {
  return async (s, size) => {
    const [name, data] = [s.text(8), dataOf(s, size)];
    await s.prepare(`v2/data/${name}`, { data });
    const cli = ["kv", "get", `v2/${name}`];
    return async () => assert.deepEqual((await s.read(`v2/data/${name}`, { cli })).data.data, data);
  };
}

async function transit(s: Session): Promise<void> {
  await s.mount("mounts", "transit");
  for (const type of ["aes256-gcm96", "ed25519", "ecdsa-p256", "rsa-2048"])
    await s.prepare(`transit/keys/${type}`, { type });
}

async function pki(s: Session): Promise<void> {
  await s.mount("mounts", "pki");
  await s.prepare("pki/root/generate/internal", { common_name: "Root", key_type: "ec", ttl: "24h" });
  await s.prepare("pki/roles/app", { allow_any_name: true, key_type: "ec", ttl: "1h" });
}

async function ssh(s: Session): Promise<void> {
  await s.mount("mounts", "ssh");
  await s.prepare("ssh/config/ca", { generate_signing_key: true, key_type: "ed25519" });
  await s.prepare("ssh/roles/ca", { key_type: "ca", allow_user_certificates: true, allowed_users: "*" });
  await s.prepare("ssh/roles/otp", { key_type: "otp", default_user: "app", cidr_list: "10.0.0.0/8" });
}

async function database(s: Session): Promise<void> {
  requireInstalled(postgresqlMissing());
  const { config } = s.services.use(await Postgresql.start());
  const creation_statements = `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'`;
  await s.mount("mounts", "database");
  await s.prepare("database/config/pg", { ...config, allowed_roles: "*" });
  await s.prepare("database/roles/app", { db_name: "pg", creation_statements });
}

/** A write whose response must have `member`, or as many results as the batch has items. */
function writeRow(engine: typeof pki, path: string, member: string, bodyOf: typeof oneValue) {
  return async (s: Session, size = BYTES.small): Promise<Operation> => {
    await s.once(engine);
    return async () => {
      const { data } = await s.write(path, bodyOf(s, size));
      const results: Record<string, unknown>[] = data.batch_results ?? [data];
      assert.ok(results.length === (data.batch_results ? size : 1) && results.every((one) => one[member]));
    };
  };
}

const plaintext = (s: Session, size: number): object => ({ plaintext: s.text(size, "base64") });
const input = (s: Session, size: number): object => ({ input: s.text(size, "base64") });
const AES = "aes256-gcm96";

export const ENGINE_ROWS: Record<string, Row> = {
  ...plainRows("kv1", "v1"),
  ...plainRows("cubbyhole", "cubbyhole"),
  ...sized("kv2 write", BYTES, kv2Write(oneValue)),
  ...sized("kv2 read", BYTES, kv2Read(oneValue)),
  "kv2 write (400 keys)": (s) => kv2Write(manyKeys)(s, KEYS.large),
  "kv2 read (400 keys)": (s) => kv2Read(manyKeys)(s, KEYS.large),
  ...sized("kv2 patch", KEYS, async (s, count) => {
    const path = `v2/data/${s.text(8)}`;
    await s.prepare(path, { data: manyKeys(s, count) });
    return async () => assert.ok((await s.call("PATCH", path, { data: manyKeys(s, 1) })).data.version > 1);
  }),
  ...sized("kv2 list", counts(10, 3000, "secrets"), async (s, count) => {
    const folder = s.text(8);
    const names = times(count, () => s.text(16)).sort();
    const write = (at: number) => s.prepare(`v2/data/${folder}/${names[at]}`, { data: { at } });
    await repeat(64, (at) => at < count, write);
    const cli = ["kv", "list", `v2/${folder}`];
    return async () => assert.deepEqual(await s.list(`v2/metadata/${folder}`, { cli }), names);
  }),
  "kv2 delete": async (s) => async () => {
    const name = s.text(8);
    await s.prepare(`v2/data/${name}`, { data: oneValue(s, BYTES.small) });
    await s.call("DELETE", `v2/metadata/${name}`, undefined, {
      cli: ["kv", "metadata", "delete", `v2/${name}`],
    });
  },

  ...sized("transit encrypt", BYTES, writeRow(transit, `transit/encrypt/${AES}`, "ciphertext", plaintext)),
  ...sized("transit decrypt", BYTES, async (s, size) => {
    await s.once(transit);
    const body = plaintext(s, size);
    const { ciphertext } = (await s.prepare(`transit/encrypt/${AES}`, body)).data;
    return async () => assert.deepEqual((await s.write(`transit/decrypt/${AES}`, { ciphertext })).data, body);
  }),
  ...sized(
    "transit batch encrypt",
    ITEMS,
    writeRow(transit, `transit/encrypt/${AES}`, "ciphertext", (s, count) => ({
      batch_input: batchOf(s, count),
    })),
  ),
  ...sized("transit batch decrypt", ITEMS, async (s, count) => {
    await s.once(transit);
    const { data } = await s.prepare(`transit/encrypt/${AES}`, { batch_input: batchOf(s, count) });
    const batch_input = data.batch_results.map(({ ciphertext }: { ciphertext: string }) => ({ ciphertext }));
    return await writeRow(transit, `transit/decrypt/${AES}`, "plaintext", () => ({ batch_input }))(s, count);
  }),
  ...sized("transit hmac", BYTES, writeRow(transit, `transit/hmac/${AES}`, "hmac", input)),
  ...sized("transit sign ecdsa", BYTES, writeRow(transit, "transit/sign/ecdsa-p256", "signature", input)),
  "transit sign ed25519": writeRow(transit, "transit/sign/ed25519", "signature", input),
  "transit sign rsa": writeRow(transit, "transit/sign/rsa-2048", "signature", input),
  "transit verify": async (s) => {
    await s.once(transit);
    const body = input(s, BYTES.small);
    const { signature } = (await s.prepare("transit/sign/ecdsa-p256", body)).data;
    return await writeRow(transit, "transit/verify/ecdsa-p256", "valid", () => ({ ...body, signature }))(s);
  },
  "transit data key": writeRow(transit, `transit/datakey/plaintext/${AES}`, "plaintext", () => ({
    bits: 256,
  })),
  "transit create key": async (s) => {
    await s.once(transit);
    return () => s.write(`transit/keys/${s.text(8)}`, { type: AES });
  },

  ...sized(
    "pki issue",
    counts(1, 100, "names"),
    writeRow(pki, "pki/issue/app", "certificate", (s, count) => ({
      common_name: "example.org",
      alt_names: times(count, () => `${s.text(8)}.example.org`).join(),
    })),
  ),
  "pki sign": writeRow(pki, "pki/sign/app", "certificate", () => ({ csr: SIGNING_REQUEST })),
  "pki revoke": async (s) => {
    await s.once(pki);
    return async () => {
      const { serial_number } = (await s.prepare("pki/sign/app", { csr: SIGNING_REQUEST })).data;
      assert.ok((await s.write("pki/revoke", { serial_number })).data.revocation_time);
    };
  },
  ...sized(
    "ssh sign",
    counts(1, 100, "principals"),
    writeRow(ssh, "ssh/sign/ca", "signed_key", (s, count) => ({
      public_key: SSH_KEY,
      valid_principals: times(count, () => s.text(8)).join(),
    })),
  ),
  "ssh one-time password": writeRow(ssh, "ssh/creds/otp", "key", () => ({ ip: "10.0.0.1" })),
  "totp code": async (s) => {
    await s.mount("mounts", "totp");
    await s.prepare("totp/keys/app", { generate: true, issuer: "example", account_name: "app" });
    return async () => assert.match((await s.read("totp/code/app")).data.code, /^\d{6}$/);
  },

  "database credentials": async (s) => {
    await s.once(database);
    return async () => assert.ok((await s.read("database/creds/app")).data.password);
  },
  "database revoke": async (s) => {
    await s.once(database);
    return async () => {
      const { lease_id } = (await s.root.get("/v1/database/creds/app")).expect(200).json;
      await s.write("sys/leases/revoke", { lease_id, sync: true });
    };
  },
  "ldap credentials": async (s) => {
    await s.mount("mounts", "ldap");
    await s.prepare("ldap/config", await s.once(directory));
    const entry = "dn: cn={{.Username}},dc=example,dc=org";
    await s.prepare("ldap/role/app", {
      creation_ldif: `${entry}\nobjectClass: person\ncn: {{.Username}}\nsn: app\nuserPassword: {{.Password}}\n`,
      deletion_ldif: `${entry}\nchangetype: delete\n`,
    });
    return async () => assert.ok((await s.read("ldap/creds/app")).data.password);
  },
};
