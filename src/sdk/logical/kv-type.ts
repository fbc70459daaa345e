/** `generic` is the former name of the KV engine. A mount keeps the type that it was enabled with. */
export function isKvType(type: string | undefined): boolean {
  return type === "kv" || type === "generic";
}
