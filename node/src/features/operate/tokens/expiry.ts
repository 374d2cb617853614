/** How long a personal token lasts, and when its end is announced. Pure. */
import { DAY_MS } from "../../../contract/time-units.ts";
import type { PersonalToken } from "../../../web/login/personal-tokens.ts";

type Period = Pick<PersonalToken, "createdAt" | "expiresAt">;

const WARNING_DAYS = 7;

export function daysOf({ createdAt, expiresAt }: Period): number {
  return Math.round((Date.parse(expiresAt) - Date.parse(createdAt)) / DAY_MS);
}

/** In the last quarter of its validity, for at most a week. A token for one day is meant to lapse. */
export function expiresSoon(token: Period, nowMs: number): boolean {
  const days = daysOf(token);
  const daysLeft = (Date.parse(token.expiresAt) - nowMs) / DAY_MS;
  return days > 1 && daysLeft > 0 && daysLeft <= Math.min(WARNING_DAYS, days / 4);
}
