/** Spec of an ArchiveNode: pages and searches about whose changes staff are notified. */
import { NAME_IN_ARCHIVE } from "../schema/formats.ts";
import { cel, integer, mapList, object, set, string } from "../schema/structure.ts";

const watch = object(
  {
    description: "One page or one search.",
    cel: [
      cel({
        id: "watch-one-subject",
        rule: "has(self.url) != has(self.query)",
        message: "each item of watches must have one subject: set url or query, not both",
      }),
    ],
  },
  {
    required: { name: string({ description: "Name of the watch. Notifications quote it." }, NAME_IN_ARCHIVE) },
    optional: {
      url: string(
        { description: "Address of a page. A notification is sent when it changes.", absent: "Set `query`." },
        {
          maxLength: 2048,
          pattern: "^https?://[^\\s/?#@]+([/?#]\\S*)?$",
          expected: "a URL that begins with https:// or http://, without a password",
        },
      ),
      query: string(
        {
          description: "A search of at most 1,000 characters. A notification is sent when a new page matches it.",
          absent: "Set `url`.",
        },
        { minLength: 1, maxLength: 1024 },
      ),
      collections: set(
        { description: "Collections that are watched.", absent: "All." },
        string({ description: "Name of a collection." }, NAME_IN_ARCHIVE),
        { minItems: 1, maxItems: 64 },
      ),
      destinations: set(
        {
          description: "Destinations that are notified. That of `spec.notifications` is called `default`.",
          absent: "All.",
        },
        string({ description: "Name of a destination." }, NAME_IN_ARCHIVE),
        { minItems: 1, maxItems: 16 },
      ),
      pauseMinutes: integer(
        {
          description: "Minimum time between two notifications. What is found in between is sent in one.",
          absent: "60.",
        },
        { minimum: 0, maximum: 44_640 },
      ),
    },
  },
);

export const watches = mapList(
  {
    description: "Pages and searches about whose changes the destinations of notifications are told.",
    absent: "Only those that administrators create in the browser.",
  },
  "name",
  watch,
  { maxItems: 64 },
);
