// Reads Bitwarden's JSON exports, also those that are encrypted with a password.
import { FoundItems } from "./found-items.ts";
import { parseJson } from "./json-file.ts";
import { base64Bytes, isRecord, type Json, listIn, recordIn, textIn } from "./json-parts.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { type LeftOut, type SecretFile, UnreadableFile } from "./secret-file.ts";

export function isBitwarden(data: Json): boolean {
  return (
    (data.encrypted === true && "encKeyValidation_DO_NOT_EDIT" in data) ||
    (Array.isArray(data.items) &&
      ("folders" in data || "collections" in data) &&
      (data.encrypted === false || hasOnlyItems(data)))
  );
}

/** Other files, such as Enpass exports, have the same top-level keys, and would lose data here. */
function hasOnlyItems(data: Json): boolean {
  const isItem = ({ name, type }: Json): boolean => typeof name === "string" && typeof type === "number";
  return Object.keys(data).every((name) => PARTS.includes(name)) && listIn(data, "items").every(isItem);
}

const PARTS = ["items", "folders", "collections"];

/** @param password of an encrypted export. @param files the paths of an archive's attachments */
export async function readBitwarden(
  data: Json,
  password: string | undefined,
  files: readonly string[] = [],
): Promise<SecretFile> {
  if (data.encrypted !== true) return itemsOf(data, files);
  if (data.passwordProtected !== true) throw new UnreadableFile("encrypted for one account");
  if (data.kdfType !== 0) throw new UnreadableFile("encrypted with Argon2");
  if (!password) throw new UnreadableFile("needs a password");
  const keys = await keysOf(password, data);
  // Decrypted only to verify the password.
  await decrypt(textIn(data, "encKeyValidation_DO_NOT_EDIT"), keys);
  return itemsOf(parseJson(new TextDecoder().decode(await decrypt(textIn(data, "data"), keys))), files);
}

const HIDDEN = 1;
/** Values of this type repeat those of another field. */
const LINKED = 3;

function itemsOf(data: Json, files: readonly string[]): SecretFile {
  const archived = attachmentsByOwner(files);
  const found = new FoundItems("Bitwarden");
  const folders = [...listIn(data, "folders"), ...listIn(data, "collections")];
  const names = new Map(folders.map((folder) => [textIn(folder, "id"), textIn(folder, "name")]));
  for (const item of listIn(data, "items")) {
    const title = textIn(item, "name");
    const [collection = ""] = Array.isArray(item.collectionIds) ? item.collectionIds : [];
    const folder = names.get(textIn(item, "folderId")) ?? names.get(collection) ?? "";
    const own = listIn(item, "fields").filter(({ type }) => type !== LINKED);
    // Each item type has its values in a separate object, and Bitwarden keeps adding types.
    const typed = Object.entries(item).flatMap(([part, value]) =>
      part !== "secureNote" && isRecord(value) ? Object.entries(value) : [],
    );
    const values = [
      ...typed.flatMap(([name, value]) => filledIn(name, value)),
      ["notes", item.notes] as const,
      ...own.map((field) => [textIn(field, "name"), field.value] as const),
    ];
    const card = recordIn(item, "card");
    const concealed = [
      card.number,
      card.code,
      ...own.filter(({ type }) => type === HIDDEN).map(({ value }) => value),
      ...listIn(item, "passwordHistory").map(({ password }) => password),
    ];
    const attachments = listIn(item, "attachments").map((file) => textIn(file, "fileName"));
    const owner = [textIn(item, "id"), title].map(ownerKey).find((key) => key !== "" && archived.has(key));
    const inArchive = owner === undefined ? [] : (archived.get(owner) ?? []);
    if (owner !== undefined) archived.delete(owner);
    const skipped = [...new Set([...attachments, ...inArchive])].map(asAttachment);
    if (listIn(recordIn(item, "login"), "fido2Credentials").length > 0)
      skipped.unshift({ name: "passkey", why: "not supported" });
    const isDeleted = textIn(item, "deletedDate") !== "";
    const isArchived = textIn(item, "archivedDate") !== "";
    found.add({ folder, title, values, concealed, skipped, isDeleted, isArchived });
  }
  const unowned = [...archived.values()].flat().map(asAttachment);
  if (unowned.length > 0) found.add({ folder: "", title: "attachments", values: [], skipped: unowned });
  return found.file;
}

function asAttachment(name: string): LeftOut {
  return { name, why: "attachment" };
}

/** A directory is named after its item's ID or title. A title may hold a password, so it is not shown. */
function attachmentsByOwner(paths: readonly string[]): Map<string, string[]> {
  const byOwner = new Map<string, string[]>();
  for (const path of paths) {
    const at = path.lastIndexOf("/") + 1;
    const owner = ownerKey(path.slice(0, at).replace(/^attachments\//, ""));
    const names = byOwner.get(owner) ?? [];
    names.push(path.slice(at));
    byOwner.set(owner, names);
  }
  return byOwner;
}

/** Punctuation may have been replaced to get a valid directory name. */
function ownerKey(name: string): string {
  return name.slice(0, LIMITS.path.max).replace(/[^\p{L}\p{N}]/gu, "");
}

function filledIn(name: string, value: unknown): (readonly [string, unknown])[] {
  if (name === "uris" && Array.isArray(value))
    return value.filter(isRecord).map((one) => ["url", one.uri] as const);
  // Passkeys cannot be used outside of the program that created them.
  return name === "fido2Credentials" || (Array.isArray(value) && value.length === 0) ? [] : [[name, value]];
}

interface Keys {
  readonly encryption: CryptoKey;
  readonly signature: CryptoKey;
}

const encoder = new TextEncoder();
const HMAC = { name: "HMAC", hash: "SHA-256" };

/** PBKDF2, then HKDF's second step for each key. The salt is the text itself, not what it decodes to. */
async function keysOf(password: string, data: Json): Promise<Keys> {
  // Browsers offer it only in secure contexts.
  const { subtle } = globalThis.crypto;
  if (!subtle) throw new UnreadableFile("needs HTTPS");
  const iterations = data.kdfIterations;
  if (typeof iterations !== "number" || iterations < 1) throw new UnreadableFile("not valid");
  checkLimit(iterations, LIMITS.iterations);
  const typed = await subtle.importKey("raw", encoder.encode(password), "PBKDF2", false, ["deriveBits"]);
  const how = {
    name: "PBKDF2",
    hash: "SHA-256",
    salt: encoder.encode(textIn(data, "salt")),
    iterations,
  };
  const master = await subtle.importKey("raw", await subtle.deriveBits(how, typed, 256), HMAC, false, [
    "sign",
  ]);
  const derive = (use: string): Promise<ArrayBuffer> =>
    subtle.sign("HMAC", master, encoder.encode(`${use}\u0001`));
  return {
    encryption: await subtle.importKey("raw", await derive("enc"), "AES-CBC", false, ["decrypt"]),
    signature: await subtle.importKey("raw", await derive("mac"), HMAC, false, ["verify"]),
  };
}

/** @param text the type of the encryption, then IV, ciphertext and MAC in base64: "2.…|…|…" */
async function decrypt(text: string, { encryption, signature }: Keys): Promise<Uint8Array> {
  const [iv, sealed, mac] = text
    .replace(/^2\./, "")
    .split("|")
    .map((part) => base64Bytes(part));
  if (!iv || !sealed || !mac) throw new UnreadableFile("not valid");
  const { subtle } = globalThis.crypto;
  const signed = await new Blob([iv, sealed]).arrayBuffer();
  if (!(await subtle.verify("HMAC", signature, mac, signed))) throw new UnreadableFile("wrong password");
  return new Uint8Array(await subtle.decrypt({ name: "AES-CBC", iv: iv }, encryption, sealed));
}
