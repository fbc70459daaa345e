// Our own parsers accept input or reject it with their own error, in linear time, and agree with reference
// implementations. HCL is compared in test/unit/lib/base/hcl/oracle.test.ts.
import "reflect-metadata";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { X509Certificate, X509Crl } from "@peculiar/x509";
import { parse as parseCsv } from "csv-parse/sync";
import { readRequest } from "#integrations/kmip/message/messages.ts";
import { KmipRejection } from "#integrations/kmip/message/rejection.ts";
import { HclError } from "#lib/base/hcl/ast.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { pemBlocks } from "#lib/base/pem.ts";
import { allowsRequest, namesRequest } from "#lib/broker/request-pattern.ts";
import { derOf } from "#lib/crypto/x509/ber.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { readOcspRequest, readOcspResponse } from "#lib/crypto/x509/ocsp.ts";
import { readRevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import { readCertificateRequest } from "#lib/crypto/x509/request.ts";
import { csvRows } from "#lib/secret-files/csv.ts";
import { formatEnv, scanEnv } from "#lib/secret-files/env-file.ts";
import { readSecretFile, UnreadableFile } from "#lib/secret-files/read-secret-file.ts";
import { TemplateError } from "#lib/templates/language/template-error.ts";
import { Template } from "#lib/templates/template.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import { archiveOf, contentOf, filesAround, inChunks, storedRecord, tarOf } from "#test/snapshot-archive.ts";
import { zip } from "#test/zip-archive.ts";
import { fuzz, fuzzAgainst } from "./mutations.ts";

const testFile = (path: string): string => readFileSync(join(import.meta.dirname, "../..", path), "utf8");

/** A certificate, a CSR and a CRL. They are fixed, so that a seed always yields the same inputs. */
const DER = pemBlocks(testFile("conformance/fuzz/testdata/x509.pem")).map(({ der }) => der);

fuzz("HCL", {
  samples: [
    testFile("unit/config/testdata/cluster-node.hcl"),
    testFile("unit/config/testdata/cluster-node.json"),
    'a "b" { c = [1, 0x2, -3.5e1, "\\u00e9\\n", { d = true }] /* e */ }\nf = <<-E\n  g\n  E\n',
  ],
  parse: (input) => parseHcl(input.toString()),
  rejectsWith: HclError,
});

fuzz("KMIP TTLV", {
  samples: [...testFile("unit/integrations/kmip/testdata/pykmip-1.2.txt").matchAll(/^> (\w+)/gm)].map(
    ([, hex = ""]) => Buffer.from(hex, "hex"),
  ),
  parse: readRequest,
  rejectsWith: KmipRejection,
});

fuzz("BER", { samples: DER, parse: derOf, rejectsWith: RangeError });

fuzz("X.509", {
  samples: DER,
  parse: (input) =>
    [readCertificate, readCertificateRequest, readRevocationList, readOcspRequest, readOcspResponse].map(
      (read) => read(input),
    ),
});

function unlessRejected<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

fuzzAgainst("certificates: same facts as OpenSSL and @peculiar/x509", DER.slice(0, 1), (input) => {
  const ours = readCertificate(input);
  const theirs = ours && unlessRejected(() => new X509Certificate(new Uint8Array(ours.der)));
  if (!ours || !theirs) return false;
  assert.equal(BigInt(`0x${ours.serialNumber}`), BigInt(`0x${theirs.serialNumber}`));
  const shownNames = unlessRejected((): string | undefined => ours.native.subjectAltName);
  for (const name of ours.dnsNames.filter((one) => /^[\w.-]+$/.test(one)))
    assert.ok(shownNames?.includes(`DNS:${name}`) ?? true);
  const extensions = unlessRejected(() => Array.from(theirs.extensions, ({ critical }) => critical));
  if (extensions)
    assert.deepEqual(
      ours.extensions.map(({ isCritical }) => isCritical),
      extensions,
    );
  return true;
});

fuzzAgainst("CRLs: same serial numbers as @peculiar/x509", DER.slice(-1), (input) => {
  const ours = readRevocationList(input);
  const serials = ours && unlessRejected(() => [...ours.entries()]);
  const theirs = serials && unlessRejected(() => new X509Crl(new Uint8Array(input)).entries);
  // The library skips a list of entries that it cannot parse.
  if (!serials || !theirs?.length) return false;
  const numberOf = ({ serialNumber }: { serialNumber: string }) => BigInt(`0x0${serialNumber}`);
  // It also lets an extension with too large a length swallow the following entries. Its getter throws for
  // an invalid extension value, which our parser does not read.
  const hasExtensions = unlessRejected(() => theirs.at(-1)?.extensions.length) !== 0;
  const compared = hasExtensions ? serials.slice(0, theirs.length) : serials;
  assert.deepEqual(compared.map(numberOf), theirs.map(numberOf));
  return true;
});

fuzz("templates", {
  samples: [
    '{{ with $a := env "A" }}{{ printf "%5s %q" $a (len $a | print) }}{{ else }}-{{ end }}',
    '{{- define "t" }}{{ . }}{{ end }}{{ range $i, $v := split "," `a,b` }}{{ template "t" $v }}{{ end -}}',
    '{{ if and (eq 1 0x1) (not false) }}{{ (parseJSON "{\\"a\\":[1.5]}").a | toJSON }}{{ end }}{{/* c */}}',
  ],
  parse: (input) =>
    new Template(input).render({
      vaultResponse: () => undefined,
      environmentVariable: () => "value",
      files: { read: () => new Uint8Array(), write: () => {} },
      nowMs: () => 0,
    }),
  rejectsWith: TemplateError,
});

fuzz("request patterns", {
  samples: ["/v1/*/refunds/*\n/v1/a%2Fb/refunds/%2541;x", "POST /v1/charges*\n/v1/./charges/../x"],
  parse(input) {
    const [pattern = "", path = ""] = input.toString().split("\n");
    allowsRequest({ methods: [], paths: [pattern] }, { method: "POST", path });
    namesRequest([pattern], { method: "POST", path });
  },
});

fuzzAgainst(
  "request patterns: an allowed path stays allowed as a URL",
  ["/v1/a/b", "/v1/%61./..b/c"],
  (input) => {
    const path = input.toString("latin1");
    if (!allowsRequest({ methods: [], paths: ["/v1/*"] }, { method: "GET", path })) return false;
    assert.match(unescape(new URL(`https://shop.example${path}`).pathname), /^\/v1\//);
    return true;
  },
);

fuzzAgainst("CSV: same cells as csv-parse", ['a,b,c\r\n"d,""e",,"f\ng"\nh, i ,"\\"\n'], (input) => {
  const text = input.toString();
  const options = { relax_column_count: true, record_delimiter: ["\r\n", "\n"] };
  const theirs = unlessRejected(() => parseCsv(text, options));
  // csv-parse takes a NUL after a quote for the end of the input.
  if (!theirs || text.includes('"\0')) return false;
  const ours = [...csvRows(text, { delimiter: ",", usesBackslashes: false })].map(({ cells }) => cells);
  assert.deepEqual(
    ours,
    theirs.filter((cells) => cells.some((cell) => cell.trim() !== "")),
  );
  return true;
});

fuzzAgainst(".env: a written value is read back unchanged", ['C:\\new "a" $b #c\r\n\td'], (input) => {
  const values = { A: input.toString(), B: "b" };
  const written = formatEnv(values);
  const read = scanEnv(written, scanEnv(written).escaped.length > 0);
  // Its only spelling is also that of a Windows path.
  if (/^[A-Za-z]:\r/.test(values.A)) assert.deepEqual(read.unclear, [1]);
  else assert.deepEqual(read.values, values);
  return true;
});

const ONE_PASSWORD =
  '{"accounts":[{"vaults":[{"items":[{"details":{"sections":[{"fields":[{"value":{"date":1}}]}]}}]}]}]}';
const IMPORTS: Readonly<Record<string, readonly (string | Uint8Array)[]>> = {
  "a.env": ['# c\nexport A="x\\n\\""\nB=\'y\' # c\nC=-----BEGIN K-----\nAA==\n-----END K-----\n'],
  "a.properties": ["# c\ndb.user=app\ndb.password = x=y\n"],
  "a.csv": ['name,url,password\r\na,http://b,"c,""d"\r\n', "sep=;\nkey;value\nA;b\n"],
  "a.yaml": ["d: &d\n  p: 'x'\n  l: [a, {b: c}]\ne:\n  <<: *d\n  t: |\n    text\n"],
  "a.json": [
    '{"folders":[{"id":"1","name":"f"}],"items":[{"name":"a","folderId":"1","login":{"uris":[{"uri":"u"}]}}]}',
    '{"apiVersion":"v1","kind":"Secret","data":{"a":"aGk="}}',
  ],
  "a.xml": [
    '<K><Root><Group><Entry><String><Key>a</Key><Value b="c">&#65;&lt;<![CDATA[d]]></Value></String></Entry></Group></Root></K>',
  ],
  "a.1pux": [zip("export.data", ONE_PASSWORD)],
};

for (const [name, samples] of Object.entries(IMPORTS)) {
  fuzz(`import of ${name}`, {
    samples,
    parse: (input) => readSecretFile({ name, bytes: new Uint8Array(input) }),
    rejectsWith: UnreadableFile,
  });
}

const STATE = contentOf([storedRecord("a", Uint8Array.of(1)), storedRecord("b", new Uint8Array(40))]);

async function readSnapshot(archive: Uint8Array): Promise<void> {
  const reader = new ContentReader();
  await readArchive(inChunks(archive), { state: (part) => void reader.take(part) });
  reader.end();
}

const SNAPSHOT_LAYERS = {
  gzip: [archiveOf(filesAround(STATE)), (input: Uint8Array) => input],
  tar: [tarOf(filesAround(STATE)), (input: Uint8Array) => gzipSync(input)],
  content: [STATE, (input: Uint8Array) => archiveOf(filesAround(input))],
} as const;

for (const [layer, [sample, pack]] of Object.entries(SNAPSHOT_LAYERS)) {
  fuzz(`snapshot ${layer}`, {
    samples: [sample],
    parse: (input) => readSnapshot(pack(input)),
    rejectsWith: ArchiveError,
  });
}

const TAR = tarOf(filesAround(STATE));

fuzzAgainst("snapshots: an archive that is accepted has the original state", [TAR], async (input) => {
  const parts: Uint8Array[] = [];
  try {
    await readArchive(inChunks(gzipSync(input)), { state: (part) => void parts.push(part.slice()) });
  } catch {
    return false;
  }
  assert.deepEqual(Buffer.concat(parts), Buffer.from(STATE));
  return true;
});
