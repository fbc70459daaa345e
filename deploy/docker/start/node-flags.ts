/** What bin/coffer gives Node, which says why. A test compares them. */
export function nodeFlags([command, subcommand]: readonly string[]): string[] {
  const own =
    command === "agent" || command === "proxy"
      ? ["--max-semi-space-size=1", "--single-threaded-gc", "--v8-pool-size=1"]
      : [
          "--no-memory-reducer",
          "--no-concurrent-array-buffer-sweeping",
          "--no-parallel-scavenge",
          "--disable-sigusr1",
        ];
  if (command === "policy" && subcommand === "test")
    own.push("--max-semi-space-size=4", "--heap-growing-percent=25");
  return [...own, "--disable-proto=delete", "--no-warnings"];
}

/** What bin/coffer preloads; the image has it. */
export function preloaded([command]: readonly string[]): Readonly<Record<string, string>> {
  const machine = process.arch === "arm64" ? "aarch64" : "x86_64";
  return command === "server" || command === "local"
    ? {
        LD_PRELOAD: `/usr/lib/${machine}-linux-gnu/libjemalloc.so.2`,
        MALLOC_CONF: "background_thread:true,max_background_threads:1",
      }
    : {};
}
