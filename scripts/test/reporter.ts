// A reporter for Node's test runner that prints progress, and each failure as it happens. It appends the
// results to the file COFFER_TEST_RESULTS, or prints them if that is not set.
import { relative, resolve } from "node:path";
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";
import { appendResults, type Results, summarize } from "./results.ts";
import { BOOKKEEPING } from "./shared-processes.ts";

type Failure = Extract<TestEvent, { type: "test:fail" | "test:complete" }>["data"];

const PROGRESS_MS = 15_000;

// biome-ignore lint/style/noDefaultExport: the runner takes a reporter as a default export
export default async function* reporter(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const results: Results = { passed: 0, failed: [], skipped: [] };
  const processes = { queued: 0, finished: 0 };
  const printed = new Set<string>();
  let progressAt = performance.now();

  for await (const { type, data } of events) {
    if (type === "test:enqueue" && isProcess(data)) processes.queued++;
    if (type === "test:complete" && isProcess(data)) processes.finished++;
    if (type === "test:stdout" || type === "test:stderr") yield data.message;
    // This is how Node reports an exception that is thrown after its test has ended.
    if (type === "test:diagnostic" && data.message.startsWith("Error:")) yield `${data.message}\n`;

    if (type === "test:pass" && !isProcess(data) && !data.name.startsWith(BOOKKEEPING)) {
      const skip = data.skip ?? data.todo;
      if (skip) results.skipped.push({ file: fileOf(data), reason: skip === true ? data.name : skip });
      else if (data.details.type !== "suite") results.passed++;
    }
    // "test:fail" waits for all earlier files, while "test:complete" arrives at once.
    if ((type === "test:fail" || (type === "test:complete" && !isProcess(data))) && failedItself(data)) {
      const title = `${data.name} (${fileOf(data)}:${data.line})`;
      const text = `\n✖ ${title}\n${describeError(data)}\n\n`;
      if (type === "test:fail") results.failed.push(title);
      if (!printed.has(text)) yield text;
      printed.add(text);
    }
    if (performance.now() - progressAt > PROGRESS_MS) {
      progressAt = performance.now();
      yield `  ${Math.round(process.uptime())} s: ${processes.finished} of ${processes.queued} processes finished\n`;
    }
  }
  if (process.env.COFFER_TEST_RESULTS) appendResults(process.env.COFFER_TEST_RESULTS, results);
  else yield `${summarize(results)}\n`;
}

/** The runner represents each process as a test that is named after its file. */
function isProcess({ file, name }: { file?: string | undefined; name: string }): boolean {
  return file === resolve(name);
}

function fileOf({ file = "" }: { file?: string | undefined }): string {
  return relative(process.cwd(), file);
}

function failedItself({ details: { error }, todo }: Failure): boolean {
  return error !== undefined && !todo && (error as { failureType?: string }).failureType !== "subtestsFailed";
}

function describeError({ details: { error } }: Failure): string {
  const { exitCode, signal } = error as { exitCode?: number; signal?: string };
  return exitCode || signal
    ? `The process exited with ${signal ?? exitCode}.`
    : inspect(error?.cause ?? error);
}
