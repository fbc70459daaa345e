// SOPS encrypts only the values, so its files parse like plaintext ones.

/** The MAC in a `.env`, INI, YAML or JSON file. */
const MAC = /(?:^(?:sops_mac|[ \t]*mac) *[=:]|"mac":) *"?ENC\[AES256_GCM,/m;

export function isSopsFile(text: string): boolean {
  return MAC.test(text);
}
