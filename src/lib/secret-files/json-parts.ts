// Reads parts of untrusted JSON.
import { UnreadableFile } from "./secret-file.ts";

export type Json = Readonly<Record<string, unknown>>;

/** Checks the prototype, since raw JSON numbers are objects too, but have none. */
export function isRecord(value: unknown): value is Json {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

export function recordIn(data: Json, name: string): Json {
  const value = data[name];
  return isRecord(value) ? value : {};
}

export function listIn(data: Json, name: string): readonly Json[] {
  const value = data[name];
  return Array.isArray(value) ? value.filter(isRecord) : [];
}

/** "" for anything but a string. */
export function textIn(data: Json, name: string): string {
  const value = data[name];
  return typeof value === "string" ? value : "";
}

/** `Uint8Array.fromBase64` is too recent for the supported browsers. @param place for the error */
export function base64Bytes(value: unknown, place?: string): Uint8Array<ArrayBuffer> {
  const detail = place === undefined ? "base64" : `base64 in ${place}`;
  if (typeof value !== "string") throw new UnreadableFile("not valid", detail);
  try {
    return Uint8Array.from(atob(value), (letter) => letter.charCodeAt(0));
  } catch {
    throw new UnreadableFile("not valid", detail);
  }
}
