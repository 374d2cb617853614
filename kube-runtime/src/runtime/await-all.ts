/** Runs independent steps at the same time and waits for all of them, also when one fails. */

/**
 * Waits for all steps even if one fails, so that a finished reconcile does not keep writing.
 *
 * @throws the error of the first failed step in the list
 */
export async function awaitAll<T extends readonly unknown[]>(
  steps: readonly [...{ readonly [K in keyof T]: Promise<T[K]> }],
): Promise<T> {
  const results = await Promise.allSettled<unknown>(steps as readonly Promise<unknown>[]);
  for (const step of results) if (step.status === "rejected") throw step.reason;
  return results.map((step) => (step as PromiseFulfilledResult<unknown>).value) as unknown as T;
}
