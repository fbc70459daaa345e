// Stands in for `node:test` in a reused process, because Node's runner cannot repeat a test or stop a file.
type Body = (context: object) => unknown;

interface Test {
  readonly name: string;
  readonly body: Body;
}

export const { mock } = process.getBuiltinModule("node:test");

const emptyFile = () => ({
  tests: [] as Test[],
  before: [] as Body[],
  after: [] as Body[],
  beforeEach: [] as Body[],
  afterEach: [] as Body[],
});
export type TestFile = ReturnType<typeof emptyFile>;

let loading = emptyFile();

export async function collect(load: () => Promise<unknown>): Promise<TestFile> {
  loading = emptyFile();
  await load();
  return loading;
}

/** @returns nothing for a skipped test */
function testOf([name, ...rest]: unknown[]): Test | undefined {
  const options = rest.find((one) => typeof one === "object") as
    | { skip?: unknown; todo?: unknown }
    | undefined;
  const body = rest.find((one) => typeof one === "function") as Body | undefined;
  return body && !options?.skip && !options?.todo ? { name: String(name), body } : undefined;
}

export function test(...given: unknown[]): void {
  const found = testOf(given);
  if (found) loading.tests.push(found);
}

export const it = test;
export const describe = (...given: unknown[]) => testOf(given)?.body({});
export const before = (hook: Body) => loading.before.push(hook);
export const after = (hook: Body) => loading.after.push(hook);
export const beforeEach = (hook: Body) => loading.beforeEach.push(hook);
export const afterEach = (hook: Body) => loading.afterEach.push(hook);

export async function runTest(file: TestFile, { name, body }: Test): Promise<void> {
  const cleanup = [...file.afterEach];
  const ended = new AbortController();
  const context = {
    name,
    mock,
    signal: ended.signal,
    after: (hook: Body) => cleanup.push(hook),
    test: async (...given: unknown[]): Promise<unknown> => testOf(given)?.body(context),
    diagnostic() {},
    skip() {},
  };
  try {
    for (const step of [...file.beforeEach, body]) await step(context);
  } finally {
    for (const hook of cleanup) await hook(context);
    ended.abort();
  }
}
