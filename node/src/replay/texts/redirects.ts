/** Decides which redirects say that a page has moved, and what they change. Pure. */
import { surt } from "../../archive/captures/surt.ts";
import type { Move } from "../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../archive/services/raw-capture-service.ts";
import { isRedirect } from "../../model/captures/is-redirect.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";
import { targetOf } from "./link-targets.ts";
import { statusChangeOf } from "./versions.ts";

const TEMPORARY: ReadonlySet<number | undefined> = new Set([302, 303, 307]);
/** Sites that set a cookie redirect elsewhere, and back within this time. */
const DETOUR_SECONDS = 10;

interface Response {
  readonly url: string;
  readonly timestamp: string;
  readonly status?: number | undefined;
  readonly redirect?: string | undefined;
}

export function redirectOf({ redirect, url }: Response): string | undefined {
  return redirect === undefined ? undefined : URL.parse(redirect, url)?.href;
}

/** Equal for redirects to the same page. The query of a temporary one, such as that to a login, differs each time. */
export function redirectKey(capture: Response): string | undefined {
  const target = redirectOf(capture);
  return target && targetOf(TEMPORARY.has(capture.status) ? target.replace(/[?#].*/s, "") : target, capture.url)?.key;
}

/**
 * A redirect from HTTP to HTTPS is no move. Other archives do not list targets, but crawlers follow such a redirect at once.
 *
 * @param page - the capture after it, if that is a page
 */
export function isMove(redirect: Response, page: Response | undefined): boolean {
  const target = redirectOf(redirect);
  if (target !== undefined && surt(target) === surt(redirect.url)) return false;
  const isBack =
    page !== undefined && epochSecondsOf(page.timestamp) - epochSecondsOf(redirect.timestamp) <= DETOUR_SECONDS;
  return !(isBack && (target === undefined || TEMPORARY.has(redirect.status)));
}

/** @param listed - oldest first @param pages - those of them that are compared */
export function movesOf(listed: readonly ListedCapture[], pages: readonly ListedCapture[]): ReadonlyMap<string, Move> {
  // The protocol has no such field, so its value would be unchecked.
  const redirects = listed.filter(isRedirect).map((one) => (one.heldBy === undefined ? one : withoutTarget(one)));
  const bySecond = new Map([...redirects, ...pages].map((one) => [one.timestamp, one]));
  const all = [...bySecond.values()].sort((a, b) => Number(a.timestamp) - Number(b.timestamp));
  const counted: ListedCapture[] = [];
  let page: ListedCapture | undefined;
  for (const capture of all.reverse()) {
    if (!isRedirect(capture)) page = capture;
    if (capture === page || isMove(capture, page)) counted.push(capture);
  }
  const moves = counted.flatMap((capture, at) => moveOf(counted[at + 1], capture) ?? []);
  return new Map(moves.reverse().map((move) => [move.capture.timestamp, move]));
}

const withoutTarget = ({ redirect: _redirect, ...capture }: ListedCapture): ListedCapture => capture;

function moveOf(previous: ListedCapture | undefined, capture: ListedCapture): Move | undefined {
  if (previous === undefined || !(isRedirect(previous) || isRedirect(capture))) return undefined;
  const status = statusChangeOf(previous.status ?? 200, capture.status ?? 200);
  const [old, now] = [redirectKey(previous), redirectKey(capture)];
  const isElsewhere = old !== undefined && now !== undefined && old !== now;
  return status !== undefined || isElsewhere ? { capture, previous: previous.timestamp, status } : undefined;
}
