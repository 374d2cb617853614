/** Shuffles lists, so that nodes do not all contact the same peers in the same order. */

/** Yields the items in random order (Fisher-Yates). Lazy, so a caller that needs only a few can stop early. */
export function* inRandomOrder<T>(items: Iterable<T>, random: () => number): Generator<T, void> {
  const left = [...items];
  for (let count = left.length; count > 0; count -= 1) {
    const at = Math.floor(random() * count);
    const chosen = left[at] as T;
    left[at] = left[count - 1] as T;
    yield chosen;
  }
}

export function shuffled<T>(items: Iterable<T>, random: () => number): T[] {
  return [...inRandomOrder(items, random)];
}
