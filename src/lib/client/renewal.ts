/** A token or lease is renewed after this fraction of its lifetime. */
export const RENEWAL_FRACTION = 2 / 3;
/** A renewal that grants less than this fraction of the previous TTL has reached the max TTL. */
const CAPPED_FRACTION = 0.9;

/** Whether the next renewal would give even less. Both lifetimes are in the same unit. */
export function isCapped(lifetime: number, lifetimeBefore: number): boolean {
  return lifetime < lifetimeBefore * CAPPED_FRACTION;
}
