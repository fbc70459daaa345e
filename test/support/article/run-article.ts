// The production setup of docs/kubernetes/eks.md under faults, and beside it the same with Alibaba Cloud.
// Runs in the cluster's network: run-article.ts DIRECTORY CHECKOUT
import { inspect } from "node:util";
import { runOnAliCloud } from "./alicloud-setup.ts";
import { runOnEks } from "./eks-setup.ts";
import { MysqlPair } from "./mysql-pair.ts";

const [directory = "", checkout = ""] = process.argv.slice(2);
const startedMs = performance.now();

async function passes(name: string, work: (say: (line: string) => void) => Promise<void>): Promise<boolean> {
  const say = (line: string): void =>
    console.log(`${Math.round((performance.now() - startedMs) / 1000)} s, ${name}: ${line}`);
  try {
    await work(say);
    say("passed");
    return true;
  } catch (error) {
    say(`FAILED: ${inspect(error)}`);
    return false;
  }
}

// The certificate has the Service's names, which only pods resolve.
process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0";
// First, because MySQL's initialization blocks this process, which also serves the mocks.
const mysql = await MysqlPair.start();
const results = await Promise.all([
  passes("EKS", (say) => runOnEks({ directory, checkout, mysql, say })),
  passes("AliCloud", (say) => runOnAliCloud(checkout, say)),
]);
await mysql[Symbol.asyncDispose]();
// A step that the judge has interrupted may still be waiting.
process.exit(results.includes(false) ? 1 : 0);
