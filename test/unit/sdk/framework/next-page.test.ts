// Lists that come in pages.
import assert from "node:assert/strict";
import { test } from "node:test";
import { nextPageOf } from "#sdk/framework/next-page.ts";

const next = (link: string | readonly string[]) => nextPageOf({ headers: { link } }, "/groups?limit=2");

test("the next page is found by its path, whatever stands before and beside it", () => {
  const self = '<https://one.example/groups?limit=2>; rel="self"';
  assert.equal(next(`${self}, <https://one.example/groups?after=b,c>; rel="next"`), "/groups?after=b,c");
  assert.equal(next([self, "</groups?after=b>; title=more; rel=next"]), "/groups?after=b");
  assert.equal(next('<?page=3>; rel="last next"'), "/groups?page=3");
  assert.equal(next(self), undefined);
});
