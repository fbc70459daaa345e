import assert from "node:assert/strict";
import { test } from "node:test";
import { withCgroupV1 } from "#lib/process/machine.ts";

const REPORTED = { processors: 64, memoryBytes: 256 };

for (const [where, group] of [
  ["on a host", "/pods/a"],
  ["in a container", ""],
]) {
  test(`cgroup v1 ${where}: the CPU quota and the hard memory limit apply`, () => {
    const files: Record<string, string> = {
      "/proc/self/cgroup": "4:memory:/pods/a\n3:cpuset:/\n2:cpu,cpuacct:/pods/a\n",
      [`/sys/fs/cgroup/cpu${group}/cpu.cfs_quota_us`]: "250000\n",
      [`/sys/fs/cgroup/cpu${group}/cpu.cfs_period_us`]: "100000\n",
      [`/sys/fs/cgroup/memory${group}/memory.soft_limit_in_bytes`]: "256\n",
      [`/sys/fs/cgroup/memory${group}/memory.limit_in_bytes`]: "1024\n",
    };
    assert.deepEqual(
      withCgroupV1(REPORTED, (path) => files[path]),
      { processors: 2, memoryBytes: 1024 },
    );
  });
}

test("with cgroup v2 or none, Node's figures apply", () => {
  for (const text of ["0::/\n", undefined])
    assert.deepEqual(
      withCgroupV1(REPORTED, () => text),
      REPORTED,
    );
});
