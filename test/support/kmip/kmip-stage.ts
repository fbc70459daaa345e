// A core with the engine `kmip`, a role that may do everything, and a client of it: messages go to the core as the listener hands
// them on.
import assert from "node:assert/strict";
import { kmipEngine } from "#engines/kmip/kmip-engine.ts";
import {
  readRequest,
  readResponse,
  type Version,
  writeRequest,
} from "#integrations/kmip/message/messages.ts";
import type { Content, Item } from "#integrations/kmip/message/ttlv.ts";
import {
  item,
  OPERATION,
  type OperationName,
  onlyReads,
  operationName,
  textOf,
} from "#integrations/kmip/message/vocabulary.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

export const ROLE = "kmip/scope/storage/role/array";

export interface Client {
  readonly core: TestCore;
  /** DER. */
  readonly certificate: Uint8Array;
  readonly intermediates?: readonly Uint8Array[];
}

export async function aKmipCore(): Promise<TestCore> {
  const core = await aCore({ engines: [kmipEngine], mounts: [{ path: "kmip/", type: "kmip" }] });
  // TLS looks at the real time.
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  await done(core.post("kmip/config", { tls_ca_key_bits: 256, default_tls_client_key_bits: 256 }));
  await done(core.post("kmip/scope/storage"));
  await done(core.post(ROLE, { operation_all: true }));
  return core;
}

/** @returns the data of a response without errors */
export async function done(
  responding: Promise<{ status: number; errors: readonly string[]; data: unknown }>,
): Promise<Record<string, string>> {
  const { status, errors, data } = await responding;
  assert.ok(status < 300, `${status} ${errors}`);
  return (data ?? {}) as Record<string, string>;
}

export async function aClient(core?: TestCore): Promise<Client> {
  const home = core ?? (await aKmipCore());
  const { certificate = "" } = await done(home.post(`${ROLE}/credential/generate`));
  return { core: home, certificate: derOf(certificate) };
}

export function derOf(pem: string): Uint8Array {
  return readPem(pem)[0]?.der ?? assert.fail("no PEM");
}

/** @returns the response */
export async function send(
  { core, certificate, intermediates = [] }: Client,
  message: Uint8Array,
): Promise<Uint8Array> {
  const { operations } = readRequest(message);
  const names = new Set(operations.map(({ number }) => operationName(number) ?? "unknown"));
  const path = `kmip/message/7/${[...names].join("-")}`;
  const parameters = { message: encodeBase64(message) };
  const isRead = onlyReads(operations);
  const common = {
    path,
    certificates: [certificate, ...intermediates],
    token: null,
    isFromNode: true,
  } as const;
  const result = await core.request(
    isRead
      ? { ...common, method: "GET", query: parameters }
      : { ...common, method: "POST", body: parameters },
  );
  const response: string = result.data?.message ?? assert.fail(`${result.status} ${result.errors}`);
  return decodeBase64(response) ?? assert.fail("no base64");
}

/** @returns the payload of the response. @throws KmipRejection */
export async function ask(
  client: Client,
  operation: OperationName,
  content: Content,
  version: Version = 4,
): Promise<Item> {
  return readResponse(await send(client, writeRequest(version, OPERATION[operation], content)));
}

export function attribute(name: string, value: Item): Item {
  return item.structure("attribute", item.text("attributeName", name), value);
}

/** @param value that it has beside the usual ones */
export const named = (name: string): Item =>
  attribute("Name", item.structure("attributeValue", nameText(name), item.enumeration("linkType", 1)));
const nameText = (name: string): Item => ({ ...item.text("data", name), tag: 0x420055 });
export const custom = (name: string, value: string): Item =>
  attribute(name, item.text("attributeValue", value));
export const number = (name: string, value: number): Item =>
  attribute(name, item.integer("attributeValue", value));
export const enumerated = (name: string, value: number): Item =>
  attribute(name, item.enumeration("attributeValue", value));
export const dated = (name: string, seconds: number): Item =>
  attribute(name, item.dateTime("attributeValue", seconds));

export const AES = [enumerated("Cryptographic Algorithm", 3), number("Cryptographic Length", 256)];
export const id = (value: string): Item => item.text("uniqueIdentifier", value);

/** @returns the id of a new AES key */
export async function aKey(client: Client, ...attributes: readonly Item[]): Promise<string> {
  const made = await ask(client, "create", [
    item.enumeration("objectType", 2),
    item.structure("templateAttribute", ...AES, ...attributes),
  ]);
  return textOf(made, "uniqueIdentifier") ?? assert.fail("no id");
}
