import assert from "node:assert/strict";
import { test } from "node:test";
import { formsOf, formsOfAll } from "#apps/broker/credentials/credential-forms.ts";
import { withCredential } from "#apps/broker/credentials/place-credential.ts";
import { ResponseCleaner } from "#apps/broker/credentials/response-cleaner.ts";
import { aService, PLACEHOLDER, SECRET } from "#test/broker/fake-broker-cluster.ts";

const cleaner = new ResponseCleaner(formsOf(SECRET, PLACEHOLDER));

async function cleaned(text: string, cutAt: number, isLive = true): Promise<string> {
  const stream = cleaner.stream(isLive);
  stream.write(Buffer.from(text.slice(0, cutAt)));
  stream.end(Buffer.from(text.slice(cutAt)));
  return (await stream.toArray()).join("");
}

const forms: Readonly<Record<string, (text: string) => string>> = {
  plain: (text) => text,
  "in a URL": encodeURIComponent,
  "in JSON of PHP": (text) => text.replaceAll("/", "\\/"),
  "in a URL inside a URL": (text) => encodeURIComponent(encodeURIComponent(text)),
  "with lowercase escapes": (text) => text.replace("/", "%2f").replace("+", "%2b"),
  hex: (text) => Buffer.from(text).toString("hex"),
  "base64, at any place of a text": (text) => btoa(`u:${text}:x`),
};

for (const [name, encode] of Object.entries(forms)) {
  test(`a credential is covered wherever an answer is cut: ${name}`, async () => {
    const text = `<<${encode(SECRET)}>>`;
    // Letters at the edges of base64 belong to its neighbours too.
    const inner = encode(SECRET).slice(4, -4);
    for (let at = 0; at <= text.length; at++) {
      const seen = await cleaned(text, at);
      assert.equal(seen.length, text.length);
      assert.ok(!seen.includes(inner), seen);
    }
  });
}

test("all else stays as it is", async () => {
  const text = `${SECRET.slice(0, -1)} ${SECRET.slice(1)} ghp_ ghp_real`;
  for (let at = 0; at <= text.length; at++) assert.equal(await cleaned(text, at), text);
});

test("base64 is redacted wherever its lines are broken", async () => {
  const encoded = btoa(SECRET);
  for (const lineBreak of ["\n", "\r\n", "\\n", "\\r\\n"])
    for (let column = 1; column < encoded.length; column++) {
      const text = encoded.slice(0, column) + lineBreak + encoded.slice(column);
      for (const at of [0, column, column + 1, column + lineBreak.length]) {
        const seen = await cleaned(text, at, false);
        assert.equal(seen.indexOf(lineBreak), column);
        assert.equal(seen.replace(lineBreak, "").slice(3, 32), btoa(PLACEHOLDER).slice(3, 32), seen);
      }
    }
});

test("a live stream withholds a full line of wrapped base64", async () => {
  for (const lineBreak of ["\n", "\r\n"]) {
    const text = btoa("#".repeat(45) + SECRET).replace(/.{76}/, `$&${lineBreak}`);
    for (let at = 0; at <= text.length; at++)
      assert.equal(atob(await cleaned(text, at)).slice(45, 70), PLACEHOLDER.slice(0, 25));
  }
});

function sentAtOnce(credential: string, text: string, isLive = true): string {
  const stream = new ResponseCleaner(formsOf(credential, "")).stream(isLive);
  stream.write(Buffer.from(text));
  return String(stream.read() ?? "");
}

test("complete events, lines and JSON values are not delayed", () => {
  for (const start of [SECRET.slice(0, 9), btoa(SECRET).slice(0, 9)])
    for (const text of [`data: ${start}\n\n`, `${start}\r\n`, `${start}\r`, `{"a":"${start}"}`, `${start} `])
      assert.equal(sentAtOnce(SECRET, text), text);
});

test("a long line that is not base64 is not delayed, whichever characters a password has", () => {
  for (const credential of [SECRET, 'pass "word" 123'])
    for (const text of [`{"a":"${"x".repeat(90)}"}\n`, `GET https://${"a.b/".repeat(30)}\n`])
      assert.equal(sentAtOnce(credential, text), text);
});

test("what is withheld does not depend on how much of the credential a guess matches", () => {
  for (const credential of [SECRET, 'pass "word" 123', "two\nlines"])
    for (const form of [credential, btoa(credential).slice(0, -4), Buffer.from(credential).toString("hex")])
      for (let length = 1; length < form.length; length++)
        for (const [end, isLive] of [
          ["", true],
          ["\n", true],
          ["", false],
        ] as const) {
          const right = form.slice(0, length);
          const [sentIfRight, sentIfWrong] = [right, right.replace(/[a-z\d]/gi, "Z")].map(
            (guess) => sentAtOnce(credential, `${"text ".repeat(500)}${guess}${end}`, isLive).length,
          );
          assert.equal(sentIfRight, sentIfWrong, right);
        }
});

test("the start of a credential is withheld, whichever characters it has", () => {
  for (const credential of [SECRET, 'pass "word" 123', "two\nlines", "pässwörd 1"])
    for (let length = 1; length < credential.length; length++)
      assert.match(sentAtOnce(credential, `\n\n${credential.slice(0, length)}`), /^\n*$/);
});

test("short credentials, and the proxy's own URL encoding, are redacted", () => {
  const redacted = (credential: string, text: string) =>
    new ResponseCleaner(formsOf(credential, "")).text(text);
  assert.equal(redacted("Pw4x9Qz", "key=Pw4x9Qz"), "key=*******");
  assert.equal(redacted("id:a/b+c", "key=id:a%2Fb%2Bc"), "key=************");
});

const each = (spell: (code: number) => string) => (text: string) =>
  text.replace(/[^a-z\d]/giu, (letter) => spell(letter.codePointAt(0) ?? 0));
const unicode = (text: string) =>
  text.replace(
    /[^a-z\d]/gi,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`,
  );
const json = (text: string) => JSON.stringify(text).slice(1, -1);
const html = each((code) => `&#${code};`);

for (const [name, encode] of Object.entries({
  "Unicode escapes": unicode,
  "only some Unicode escapes": (text: string) => json(text).replaceAll("=", "\\u003d"),
  "decimal entities": html,
  "hexadecimal entities": each((code) => `&#x${code.toString(16)};`),
  "named entities": (text: string) => text.replaceAll("&", "&amp;").replaceAll('"', "&quot;"),
  "a form": (text: string) => new URLSearchParams({ "": text }).toString().slice(1),
  "JSON in JSON": (text: string) => json(unicode(text)),
  "HTML in JSON": (text: string) => html(text).replaceAll("&", "\\u0026"),
  "JSON in a URL": (text: string) => encodeURIComponent(json(text)),
}))
  test(`special characters do not hide a credential: ${name}`, async () => {
    for (const credential of ["Ab3dEf9h+Kl2/mNo5a==", '+a%25b\\\\"c&amp;d é😀z'])
      for (let at = 0, text = Buffer.from(`<${encode(credential)}>`); at <= text.length; at++) {
        const stream = new ResponseCleaner(formsOf(credential, "")).stream(true);
        stream.write(Buffer.from(text.subarray(0, at)));
        stream.end(Buffer.from(text.subarray(at)));
        assert.equal((await stream.toArray()).join(""), `<${"*".repeat(text.length - 2)}>`);
      }
  });

test("escaped base64 is redacted, and the escape of another character is not", () => {
  const special = new ResponseCleaner(formsOf("ab>cd?efg", ""));
  assert.match(special.text(unicode(btoa("ab>cd?efg"))), /^\*+$/);
  assert.equal(special.text("ab%3Ccd%3Fefg"), "ab%3Ccd%3Fefg");
});

test("HTML5 entity names do not hide a credential", () => {
  const text = "&sol;Xk7&excl;q9Zr&commat;2mPw&dollar;5t&Hat;L&lsqb;v&lbrack;8&VerticalLine;";
  const special = new ResponseCleaner(formsOf("/Xk7!q9Zr@2mPw$5t^L[v[8|", ""));
  assert.equal(special.text(text), "*".repeat(text.length));
});

test("a credential is redacted without the whitespace that a host strips from a header", () => {
  for (const stored of [`${SECRET} `, `\t${SECRET}`, `${SECRET}\u00a0`]) {
    const padded = new ResponseCleaner(formsOf(stored, PLACEHOLDER));
    for (const encode of Object.values(forms))
      assert.equal(padded.text(`<${encode(SECRET)}>`), cleaner.text(`<${encode(SECRET)}>`));
  }
});

test("a Latin-1 credential is redacted as a header carries it", () => {
  const secret = "correct-h\u00f6rse-battery";
  const sent = Buffer.from(secret, "latin1");
  const latin1 = new ResponseCleaner(formsOf(secret, ""));
  const echoes = [sent, sent.toString(), sent.toString("base64"), "correct-h%F6rse-battery", secret];
  for (const echo of echoes.map((one) => Buffer.from(one))) {
    latin1.redact(echo);
    assert.match(echo.toString(), /^\*+$/);
  }
});

for (const [place, target, authorization] of [
  ["query", `/a?key=${PLACEHOLDER}`, ""],
  ["basic", "/a", `Basic ${btoa(`x:${PLACEHOLDER}`)}`],
] as const) {
  test(`base64 of a request is redacted if the proxy encoded the credential: ${place}`, () => {
    const service = aService({ place, placeName: "key" });
    const head = { method: "GET", target, headers: { authorization } };
    const sent = withCredential(head, service, SECRET);
    const echo = btoa(sent.target + sent.headers.authorization);
    const redacted = new ResponseCleaner(formsOfAll(head, [{ service, credential: SECRET }])).text(echo);
    assert.ok(!redacted.includes(echo.slice(-24, -8)));
  });
}

test("a credential that contains another one is redacted wherever a response is cut", async () => {
  const [id, key] = ["acct7Hq2Lm90", "acct7Hq2Lm90.zXy81Kd03PqW5t"];
  const both = new ResponseCleaner(
    formsOfAll({ method: "GET", target: "/", headers: {} }, [
      { service: aService({ placeholder: "I".repeat(id.length) }), credential: id },
      { service: aService({ placeholder: "K".repeat(key.length) }), credential: key },
    ]),
  );
  assert.equal(both.text(`${id} ${key}`), `${"I".repeat(id.length)} ${"K".repeat(key.length)}`);
  for (let at = 0; at <= key.length; at++) {
    const stream = both.stream(true);
    stream.write(Buffer.from(key.slice(0, at)));
    stream.end(Buffer.from(key.slice(at)));
    assert.equal((await stream.toArray()).join(""), "K".repeat(key.length));
  }
});

test("a credential does not hide another one that it overlaps", async () => {
  const key = "tok4F9c1Zq8Lm2";
  const other = "Authorization:Bearer:tok4F";
  const both = new ResponseCleaner([...formsOf(other, ""), ...formsOf(key, "")]);
  const text = `Authorization:Bearer:${key}`;
  assert.match(both.text(text), /^\*+$/);
  for (let at = 0; at <= text.length; at++) {
    const stream = both.stream(true);
    stream.write(Buffer.from(text.slice(0, at)));
    stream.end(Buffer.from(text.slice(at)));
    assert.match((await stream.toArray()).join(""), /^\*+$/);
  }
});

test("base64 of a Basic header is redacted if two services fill it", () => {
  const head = { method: "GET", target: "/", headers: { authorization: `Basic ${btoa("USER:PASSWORD")}` } };
  for (const id of ["id12345", "id123456", "id1234567"]) {
    const forms = formsOfAll(head, [
      { service: aService({ place: "basic", placeholder: "USER" }), credential: id },
      { service: aService({ place: "basic", placeholder: "PASSWORD" }), credential: SECRET },
    ]);
    const echo = btoa(`Basic ${btoa(`${id}:${SECRET}`)}`);
    assert.ok(!new ResponseCleaner(forms).text(echo).includes(echo.slice(-24, -8)), id);
  }
});

for (const pair of ["a:KEY", "ab:KEY", "abc:KEY", "KEY:x"])
  test(`a repeated Basic header of ${pair} becomes the client's own header`, () => {
    const [placeholder, credential] = ["z".repeat(40), "1".repeat(40)];
    const header = (key: string) => `Basic ${btoa(pair.replace("KEY", key))}`;
    const head = { method: "GET", target: "/", headers: { authorization: header(placeholder) } };
    const forms = formsOfAll(head, [{ service: aService({ placeholder }), credential }]);
    assert.equal(new ResponseCleaner(forms).text(header(credential)), header(placeholder));
  });
