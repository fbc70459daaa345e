// SOPS encrypts only the values, so its files parse like plaintext ones.

export function isSopsFile(text: string): boolean {
  return /ENC\[AES256_GCM,data:[\w+/=\\]*,iv:/.test(text);
}
