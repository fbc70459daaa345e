// Writes a JKS trust store, since Java does not read PEM. https://docs.oracle.com/en/java/javase/17/security/
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { pemBlocks } from "#lib/base/pem.ts";

const MAGIC = 0xfeed_feed;
const VERSION = 2;
const TRUSTED_CERTIFICATE = 2;

/** Without the checksum that a password would need: Java reads it without one. @param pem certificates */
export function javaTrustStore(pem: string): Uint8Array {
  const certificates = pemBlocks(pem).flatMap(({ der }) => der ?? []);
  const writer = new ByteWriter(pem.length);
  writer.u32(MAGIC).u32(VERSION).u32(certificates.length);
  for (const [at, der] of certificates.entries()) {
    const addedAt = 0;
    writer.u32(TRUSTED_CERTIFICATE).text16(`authority-${at}`).u64(addedAt).text16("X.509");
    writer.u32(der.length).raw(der);
  }
  return writer.finish();
}
