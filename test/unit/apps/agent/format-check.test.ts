import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "#test/until.ts";
import { Place } from "./place.ts";

const QUOTED = '"{{ (secret "kv/a").Data.data.url }}"';
const COMPOSED = '{{ (secret "kv/a").Data.data.url | base64Decode | printf "u:%s" }}';

async function placeWithQuote(): Promise<Place> {
  const place = await Place.open();
  place.secrets.secrets.set("a", { url: 'x"y' });
  writeFileSync(join(place.folder, "a.json"), "{}");
  return place;
}

test("check_format = false delivers a value that breaks the syntax", async () => {
  await using place = await placeWithQuote();
  place.templateConfig = "check_format = false";
  void place.agent(place.template("a.json", QUOTED)).run();
  await place.holds("a.json", '"x"y"');
});

test("a withheld file's recovery is logged", async () => {
  await using place = await placeWithQuote();
  const logged = (text: string) =>
    until(text, () => place.log.lines.find(({ message }) => message.includes(text)));
  void place.agent(place.template("a.json", QUOTED)).run();
  await logged("the previous file is kept");
  place.secrets.secrets.set("a", { url: "xy" });
  await logged("a.json: no longer failing");
});

for (const [file, template, url] of [
  ["a.json", QUOTED.replace(" }}", " | base64Decode }}"), btoa('x"y')],
  ["b.json", `"${COMPOSED}"`, btoa('x"y')],
  ["c.json", `["C:\\\\", "${COMPOSED}"]`, btoa('x"y')],
  ["b.yaml", `user's: '${COMPOSED}'`, btoa("x'y")],
  ["a.yaml", `origins: ${QUOTED.slice(1, -1)}`, "*"],
] as const) {
  test(`the value ${url} does not break ${file}`, async () => {
    await using place = await Place.open();
    place.secrets.secrets.set("a", { url });
    writeFileSync(join(place.folder, file), "{}");
    void place.agent(place.template(file, template)).run();
    await until("a refusal", () => place.log.lines.find(({ message }) => message.includes("file is kept")));
  });
}

test("a trailing comma from a variable is delivered", async () => {
  await using place = await placeWithQuote();
  const template = '{{ $s := printf "%q," (secret "kv/a").Data.data.url }}[{{ $s }}]';
  void place.agent(place.template("a.json", template)).run();
  await place.holds("a.json", '["x\\"y",]');
});
