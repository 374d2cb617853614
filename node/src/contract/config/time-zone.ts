/** The time zone of a schedule. Archives support fewer than the API server, which also accepts `02:00`, for example. */
import Type from "typebox";

export const TIME_ZONE = { minLength: 1, maxLength: 64 } as const;

export const ScheduleZoneSchema = Type.Optional(
  Type.String({ ...TIME_ZONE, description: "IANA name, such as `Europe/Berlin`, for `schedule`.", "x-absent": "UTC" }),
);

/** For operations, whose schemas may have only standard keywords. */
export const ScheduleZoneInput = Type.Optional(
  Type.String({ ...TIME_ZONE, description: "IANA name, such as `Europe/Berlin`, for `schedule`. Absent: UTC" }),
);

export interface Scheduled {
  readonly schedule?: string | undefined;
  readonly timeZone?: string | undefined;
}

/** `undefined` for UTC, and without a schedule: earlier releases, which know no zones, then do the same. */
export function zoneOf({ schedule, timeZone }: Scheduled): string | undefined {
  return schedule === undefined || timeZone === "UTC" ? undefined : timeZone;
}

export function scheduleText(when: Scheduled): string {
  const zone = zoneOf(when);
  return zone === undefined ? (when.schedule ?? "") : `${when.schedule} (${zone})`;
}

/** Cached by name, because a database lookup takes up to a millisecond and schedules are read often. */
const known = new Map<string, boolean>();
const MAX_REMEMBERED = 1_000;

export function isTimeZone(name: string): boolean {
  let isKnown = known.get(name);
  if (isKnown === undefined) {
    isKnown = canFormat(name);
    if (known.size >= MAX_REMEMBERED) known.clear();
    known.set(name, isKnown);
  }
  return isKnown;
}

function canFormat(timeZone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone });
    return true;
  } catch {
    return false;
  }
}
