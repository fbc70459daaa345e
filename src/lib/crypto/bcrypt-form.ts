// The bcrypt hash format. Separate from the cipher, so that threads that only validate need not load it.

/** 2^14 rounds take over a second here. */
export const MAX_BCRYPT_COST = 14;
const MIN_COST = 4;
/** 2x, the prefix of a known bug, is not supported. */
const FORM = /^\$2[aby]\$(\d\d)\$[./A-Za-z0-9]{53}$/;

/** The logarithm of a hash's rounds; `undefined`: not a supported hash. */
export function bcryptCostOf(text: string): number | undefined {
  const cost = Number(FORM.exec(text)?.[1]);
  return cost >= MIN_COST && cost <= MAX_BCRYPT_COST ? cost : undefined;
}
