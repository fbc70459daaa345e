import { test } from "node:test";
import { assertAlerts, skip } from "./alert-rules.ts";

const free = (values: string) => [{ series: 'coffer_storage_free_bytes{instance="a"}', values }];

test("a disk that will be full in five hours fires an alert", { skip }, () => {
  const summary = "The data disk of a will be full within 8 hours at the current rate";
  assertAlerts(free("9000000000-30000000x20"), "CofferDiskFilling", [{ labels: { instance: "a" }, summary }]);
});

test("the first growth of a new node's log fires none", { skip }, () => {
  assertAlerts(free("9000000000-20000000x10 8800000000x10"), "CofferDiskFilling", []);
});
