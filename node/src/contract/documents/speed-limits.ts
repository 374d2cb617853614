/** Schemas of the bandwidth limits in the federation document: bytes per second, and time windows with other limits. */

import Type, { type Static } from "typebox";
import { TIME_ZONE } from "../config/time-zone.ts";

const ClockTime = Type.String({ pattern: "^([01][0-9]|2[0-3]):[0-5][0-9]$" });
const BytesPerSecond = Type.Integer({ minimum: 1 });

/** IANA name; absent: UTC. */
export const TimeZoneSchema = Type.String(TIME_ZONE);

export const WindowSchema = Type.Object({
  start: Type.String({ ...ClockTime, description: "Time of day, such as `22:00`." }),
  end: Type.String({ ...ClockTime, description: "If it is not later than `start`, the window ends on the next day." }),
  days: Type.Optional(
    Type.Array(
      Type.Unsafe<"Mon" | "Tue" | "Wed" | "Thu" | "Fri" | "Sat" | "Sun">({
        type: "string",
        enum: ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"],
      }),
      { minItems: 1, maxItems: 7, description: "Days on which the window starts.", "x-absent": "every day" },
    ),
  ),
  maxBytesPerSecond: Type.Optional(
    Type.Integer({
      ...BytesPerSecond,
      description: "Limit while the window is open. If several are open, the lowest applies.",
      "x-absent": "the general limit",
    }),
  ),
});
export type Window = Static<typeof WindowSchema>;

export const SpeedLimitSchema = Type.Object({
  /** Absent: no limit outside of the windows. */
  maxBytesPerSecond: Type.Optional(BytesPerSecond),
  windows: Type.Optional(Type.Array(WindowSchema, { maxItems: 16 })),
});
export type SpeedLimit = Static<typeof SpeedLimitSchema>;

/** Node-wide limits by kind of transfer. They apply regardless of policies. */
export const NodeLimitsSchema = Type.Object({
  /** Applies to all windows below. */
  timeZone: Type.Optional(TimeZoneSchema),
  /** Files copied by policies, all of them together. */
  replication: Type.Optional(SpeedLimitSchema),
  /** Downloads that repair damaged files. */
  repair: Type.Optional(SpeedLimitSchema),
  /** Files that peers download from this node. */
  serve: Type.Optional(SpeedLimitSchema),
});
export type NodeLimits = Static<typeof NodeLimitsSchema>;
