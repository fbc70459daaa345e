// Every auth method renews tokens as the table "What ends renewals" in the manual says.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import * as builtins from "#config/builtins/descriptions.ts";
import { CLOUD_SUBJECTS, stopClouds } from "./renewal/cloud-subjects.ts";
import { CREDENTIAL_SUBJECTS } from "./renewal/credential-subjects.ts";
import { type Subject, succeeded } from "./renewal/subject.ts";

const SUBJECTS = { ...CLOUD_SUBJECTS, ...CREDENTIAL_SUBJECTS };
const OUTCOMES = ["Denied", "Renewed", "Retry"];
/** By column. */
const CHANGES: Readonly<Record<string, (subject: Subject) => (() => unknown) | undefined>> = {
  "Role or user deleted": ({ deleted }) => deleted,
  "Constraints no longer met": ({ unbound }) => unbound,
  "Policies changed": ({ policies }) => policies,
  "Removed at the provider": ({ removed }) => removed,
  "Provider unreachable": (subject) => () => Object.assign(subject.mount.network, { isDown: true }),
};

const section = readFileSync("docs/concepts/tokens.md", "utf8").split(/^## What ends renewals$/m)[1] ?? "";
const [[, ...columns] = [], , ...rows] = (/^\|.*(\n\|.*)*/m.exec(section)?.[0] ?? "")
  .split("\n")
  .map((line) =>
    line
      .replaceAll("`", "")
      .slice(1, -1)
      .split("|")
      .map((cell) => cell.trim()),
  );

after(stopClouds);

test("the table has a row for every auth method", () => {
  const listed = rows.flatMap(([name = ""]) => name.replace(/ \(.*/, "").split(", "));
  const methods = Object.values(builtins).flatMap(({ kind, type }) => (kind === "auth" ? [type] : []));
  assert.deepEqual(new Set(listed), new Set(methods));
  assert.deepEqual(columns, Object.keys(CHANGES));
});

for (const [method = "", ...cells] of rows) {
  for (const [at, column] of columns.entries()) {
    const expected = cells[at] ?? "";
    if (!OUTCOMES.includes(expected)) continue;
    test(`${method}: ${column.toLowerCase()}: ${expected.toLowerCase()}`, async (t) => {
      const subject = await (SUBJECTS[method] ?? assert.fail("the row has no subject"))(t);
      const { mount, certificates = [], login } = subject;
      const post = (path: string, token: string | null, body = {}) =>
        mount.core.request({ method: "POST", path: `auth/${path}`, body, token, certificates });
      const { auth } = succeeded(await post(`a/${login[0]}`, null, login[1]));
      const renew = () => post("token/renew-self", auth.client_token);
      succeeded(await renew());

      await (CHANGES[column]?.(subject) ?? assert.fail("the subject lacks this change"))();
      const renewal = await renew();
      assert.equal(outcomeOf(renewal.status), expected, renewal.errors.join());

      const request = { method: "GET", path: "auth/token/lookup-self", token: auth.client_token } as const;
      assert.deepEqual(succeeded(await mount.core.request(request)).data.policies, auth.token_policies);
      mount.network.isDown = false;
      if (expected === "Retry") succeeded(await renew());
    });
  }
}

function outcomeOf(status: number): string {
  // As in Vault, some methods deny a renewal with an empty response.
  return (
    { 200: "Renewed", 204: "Denied", 400: "Denied", 403: "Denied", 502: "Retry" }[status] ?? String(status)
  );
}
