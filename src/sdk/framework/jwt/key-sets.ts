// The keys of several providers, any of which may have signed a token.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { KeySet, KeySetPlace } from "./key-set.ts";

export class KeySets {
  readonly #makeSet: () => KeySet;
  readonly #sets = new Map<string, KeySet>();

  constructor(makeSet: () => KeySet) {
    this.#makeSet = makeSet;
  }

  /**
   * Returns the claims if any provider's key signed them. An unreachable provider does not block others.
   * @throws VaultError upstream_failed if only an unreachable provider could have signed it
   */
  async verify(
    token: string,
    algorithms: readonly string[],
    places: readonly KeySetPlace[],
  ): Promise<JsonObject | undefined> {
    const sets = this.#setsAt(places);
    let failure: unknown;
    // Refetch only if no provider's cached keys match.
    for (const isRenewed of [false, true]) {
      const { promise: firstMatch, resolve } = Promise.withResolvers<JsonObject>();
      const attempts = sets.map(async ([place, set]) => {
        try {
          const claims = await set.verify(token, algorithms, place, isRenewed);
          if (claims) resolve(claims);
        } catch (error) {
          failure = error;
        }
      });
      const claims = await Promise.race([firstMatch, Promise.all(attempts).then(() => undefined)]);
      if (claims) return claims;
    }
    if (failure !== undefined) throw failure;
    return undefined;
  }

  #setsAt(places: readonly KeySetPlace[]): readonly (readonly [KeySetPlace, KeySet])[] {
    const names = places.map((place) => JSON.stringify(place));
    for (const name of this.#sets.keys()) if (!names.includes(name)) this.#sets.delete(name);
    return places.map((place, at) => {
      const name = names[at] ?? "";
      const set = this.#sets.get(name) ?? this.#makeSet();
      this.#sets.set(name, set);
      return [place, set];
    });
  }
}
