/** Finds the mirrors that have all files of their owner, for a summary. The check may read a mirror's whole list of files. */
import type { LacksFiles } from "../../archive/collections/partial-mirrors.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { OriginMessage } from "../../protocol/search-messages.ts";

/** Anyone can ask for a summary, so each mirror is checked only this often. */
const TTL_MS = 20_000;
/** A mirror whose check takes longer is left out, so that it does not delay the summary. */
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
