/**
 * Finds the mirrors that have every file of their owner's collection. This archive's profile, the summary that peers fetch,
 * lists them as complete copies. The check can be slow, because it may read a mirror's whole list of files.
 */
import type { LacksFiles } from "../../../archive/collections/partial-mirrors.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { OriginMessage } from "../../../protocol/search-messages.ts";

/**
 * How long the result of checking a mirror for missing files is reused. Anyone can request the profile that needs this check,
 * so it must not run for every request.
 */
const TTL_MS = 20_000;
/**
 * How long a request for the profile waits for the checks of all mirrors. A mirror that has not been checked by then is not
 * listed as complete in that response.
 */
const WAIT_MS = 1_000;

export function createWholeMirrors(
  lacksFiles: LacksFiles,
  monotonicMs: () => number,
): (mirrors: readonly OriginMessage[]) => Promise<readonly OriginMessage[]> {
  const checks = new Map<string, { readonly lacks: Promise<boolean>; expiresMs: number }>();
  const check = (name: string): Promise<boolean> => {
    const known = checks.get(name);
    if (known !== undefined) return known.lacks;
    const begun = { lacks: lacksFiles(name).catch(() => true), expiresMs: Number.POSITIVE_INFINITY };
    checks.set(name, begun);
    return begun.lacks.finally(() => {
      begun.expiresMs = monotonicMs() + TTL_MS;
    });
  };
  return async (mirrors) => {
    for (const [name, { expiresMs }] of checks) if (expiresMs <= monotonicMs()) checks.delete(name);
    const deadline = AbortSignal.timeout(WAIT_MS);
    const whole: OriginMessage[] = [];
    for (const mirror of mirrors) {
      if (!deadline.aborted && (await untilAborted(check(mirror.name), deadline)) === false) whole.push(mirror);
    }
    return whole;
  };
}
