// SOPS encrypts only the values, so its files parse like plaintext ones.

export function isSopsFile(text: string): boolean {
  return text.includes("ENC[AES256_GCM,data:");
}
