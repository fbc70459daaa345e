// Signs CSRs (RFC 2986), either empty or with a template's content.
import { pemOf } from "#lib/base/pem.ts";
import type { AsymmetricKey } from "./asymmetric-key.ts";
import { readCertificateRequest, writeCertificateRequest } from "./x509/request.ts";
import { signerOf } from "./x509/signer.ts";
import { sequence } from "./x509/write-der.ts";

/** Template and result are PEM. @throws RangeError if the template is not a CSR */
export async function makeCertificateRequest(key: AsymmetricKey, template?: string): Promise<string> {
  const given = template === undefined ? undefined : readCertificateRequest(template);
  if (template !== undefined && !given) throw new RangeError("not a certificate request");
  const { subject, attributes } = given ?? { subject: sequence() };
  const content = { subject, publicKey: key.publicDer(), extensions: [], attributes };
  return `${pemOf("CERTIFICATE REQUEST", await writeCertificateRequest(content, signerOf(key)))}\n`;
}
