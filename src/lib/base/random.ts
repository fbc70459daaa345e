/** Random bytes, passed as a dependency so that tests and the simulator control them. */
export interface Random {
  /** @param length at most 65,536 */
  bytes(length: number): Uint8Array;
}
