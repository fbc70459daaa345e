// Rate limits with periods so long that none ends during a world: a limit is a number of requests.

interface Limit {
  readonly rate: number;
  readonly path: string;
  readonly isInheritable: boolean;
  /** By address. */
  readonly asked: Map<string, number>;
}

export class RateLimits {
  readonly #limits = new Map<string, Limit>();

  get isEmpty(): boolean {
    return this.#limits.size === 0;
  }

  /** One that is written as it was goes on counting. */
  set(name: string, given: Readonly<Record<string, unknown>>): void {
    const [path, isInheritable, rate] = [
      String(given.path),
      given.inheritable === true,
      Number(given.rate),
    ] as const;
    const before = this.#limits.get(name);
    const isSame = before?.path === path && before.isInheritable === isInheritable && before.rate === rate;
    this.#limits.set(name, { path, isInheritable, rate, asked: isSame ? before.asked : new Map() });
  }

  delete(name: string): void {
    this.#limits.delete(name);
  }

  /** Only the limit that fits best counts a request: of the mount, else of the namespace, else one from above. */
  isOver(namespace: string, path: string, from: string): boolean {
    const whole = namespace + path;
    const fitting = [...this.#limits.values()].filter(
      (limit) =>
        whole.startsWith(limit.path) &&
        (limit.path.length > namespace.length || limit.path === namespace || limit.isInheritable),
    );
    const [best] = fitting.toSorted((a, b) => b.path.length - a.path.length);
    if (!best) return false;
    const times = (best.asked.get(from) ?? 0) + 1;
    best.asked.set(from, times);
    return times > best.rate;
  }
}
