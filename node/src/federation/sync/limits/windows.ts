/**
 * Computes when time windows are open in their time zone, and which bandwidth limit applies. Pure except for the cron
 * library.
 */
import { Cron } from "croner";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import type { SpeedLimit, Window } from "../../../contract/documents/speed-limits.ts";

const DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"] as const;
const MINUTES_A_DAY = 1_440;
/** Formatters are cached, because creating one takes a hundred times as long as using it. */
const clocks = new Map<string, Intl.DateTimeFormat>();

/**
 * @returns `nowMs` while a window is open, else when the next one opens, epoch milliseconds; `undefined` when none ever
 * opens, or when the time zone is unknown
 */
export function opensMs(
  { windows, timeZone = "UTC" }: Pick<PolicyEntry, "windows" | "timeZone">,
  nowMs: number,
): number | undefined {
  if (windows === undefined || windows.length === 0) return nowMs;
  try {
    const now = wallClock(timeZone, nowMs);
    if (windows.some((window) => isOpen(window, now))) return nowMs;
    const openings = windows.flatMap((window) => beginOf(window, timeZone).nextRun(new Date(nowMs))?.getTime() ?? []);
    return openings.length === 0 ? undefined : Math.min(...openings);
  } catch {
    return undefined;
  }
}

/**
 * The limit at a given time, in bytes per second. If the time zone is unknown, all windows count as open.
 *
 * @returns `undefined` when there is no limit
 */
export function speedAt(
  { maxBytesPerSecond, windows = [], timeZone = "UTC" }: SpeedLimit & Pick<PolicyEntry, "timeZone">,
  nowMs: number,
): number | undefined {
  const open = openAt(windows, timeZone, nowMs);
  return open.length === 0 ? maxBytesPerSecond : slowest(open, maxBytesPerSecond);
}

/**
 * Like `speedAt` for a policy, whose windows control when transfers may start. Transfers that continue outside all
 * windows use the policy's limit or, without one, that of its slowest window.
 */
export function policySpeedAt(policy: PolicyEntry, nowMs: number): number | undefined {
  const { maxBytesPerSecond, windows = [] } = policy;
  return opensMs(policy, nowMs) === nowMs ? speedAt(policy, nowMs) : (maxBytesPerSecond ?? slowest(windows, undefined));
}

/**
 * Returns a function for the current limit. It is called every few kilobytes, so the value is cached per minute, the
 * granularity of windows.
 */
export function speedOf<L extends object>(
  limit: () => L | undefined,
  at: (limit: L, nowMs: number) => number | undefined,
  nowMs: () => number,
): () => number | undefined {
  let known: { readonly limit: L | undefined; readonly minute: number; readonly speed: number | undefined } | undefined;
  return () => {
    const now = limit();
    const minute = Math.floor(nowMs() / 60_000);
    if (known?.limit !== now || known?.minute !== minute) {
      known = { limit: now, minute, speed: now && at(now, nowMs()) };
    }
    return known?.speed;
  };
}

function openAt(windows: readonly Window[], timeZone: string, nowMs: number): readonly Window[] {
  if (windows.length === 0) return windows;
  try {
    const now = wallClock(timeZone, nowMs);
    return windows.filter((window) => isOpen(window, now));
  } catch {
    return windows;
  }
}

function slowest(windows: readonly Window[], otherwise: number | undefined): number | undefined {
  const speeds = windows.flatMap(({ maxBytesPerSecond = otherwise }) => maxBytesPerSecond ?? []);
  return speeds.length === 0 ? undefined : Math.min(...speeds);
}

interface WallClock {
  /** Index in `DAYS`. */
  readonly day: number;
  readonly minute: number;
}

function wallClock(timeZone: string, nowMs: number): WallClock {
  let clock = clocks.get(timeZone);
  if (clock === undefined) {
    const shown = { weekday: "short", hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;
    clock = new Intl.DateTimeFormat("en-GB", { ...shown, timeZone });
    clocks.set(timeZone, clock);
  }
  const parts = new Map(clock.formatToParts(nowMs).map(({ type, value }) => [type, value]));
  const day = (DAYS as readonly string[]).indexOf(parts.get("weekday") ?? "");
  return { day, minute: minuteOf(`${parts.get("hour")}:${parts.get("minute")}`) };
}

/** A window whose end is not later than its start ends on the next day. */
function isOpen({ start, end, days }: Window, { day, minute }: WallClock): boolean {
  const begin = minuteOf(start);
  const over = minuteOf(end);
  const beginsOn = (at: number) => days === undefined || days.some((name) => name === DAYS[at]);
  if (begin < over) return beginsOn(day) && begin <= minute && minute < over;
  return (beginsOn(day) && minute >= begin) || (beginsOn((day + DAYS.length - 1) % DAYS.length) && minute < over);
}

function beginOf({ start, days }: Window, timezone: string): Cron {
  const minute = minuteOf(start) % MINUTES_A_DAY;
  const pattern = `${minute % 60} ${Math.floor(minute / 60)} * * ${days === undefined ? "*" : days.join(",")}`;
  return new Cron(pattern, { mode: "5-part", timezone, paused: true });
}

function minuteOf(clock: string): number {
  const [hours = "", minutes = ""] = clock.split(":");
  return Number(hours) * 60 + Number(minutes);
}
