import type { Description } from "#sdk/logical/description.ts";

export const kv: Description = { type: "kv", kind: "secret", about: "Secrets with names and values" };
