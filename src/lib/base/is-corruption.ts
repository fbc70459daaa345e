/** Whether LevelDB has found damage in one of its files. */
export function isCorruption(error: unknown): error is Error {
  return error instanceof Error && "code" in error && error.code === "LEVEL_CORRUPTION";
}
