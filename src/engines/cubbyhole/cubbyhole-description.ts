import type { Description } from "#sdk/logical/description.ts";

export const cubbyhole: Description = {
  type: "cubbyhole",
  kind: "secret",
  about: "Only visible in this session",
};
