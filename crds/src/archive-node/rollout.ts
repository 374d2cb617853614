/** Status of an ArchiveNode: its part in the rollout of the operator's images and defaults. */
import { time } from "../schema/formats.ts";
import { enumOf, object, string } from "../schema/structure.ts";

export const ROLLOUT_STATES = ["Current", "Waiting", "Deferred", "Updating", "Observing", "Failed"] as const;

const verification = object(
  {
    description: "Whether the archive serves with the `values` that it got in its turn.",
    absent: "It got them without a turn.",
  },
  {
    required: {
      state: enumOf({ description: "`Passed`: it served for the waiting time." }, [
        "Updating",
        "Observing",
        "Passed",
        "Failed",
      ]),
      since: time({ description: "When it entered that state." }),
    },
  },
);

const previous = object(
  { description: "What the archive had before. A return to it is not paused, and has no waiting time." },
  {
    required: {
      digest: string({ description: "Digest of the values." }, { maxLength: 64 }),
      image: string({ description: "The default image." }, { maxLength: 1024 }),
    },
  },
);

export const rollout = object(
  { description: "The archive's part in the rollout of the operator's images and defaults." },
  {
    required: {
      state: enumOf(
        {
          description:
            "`Current`: nothing is left to do. `Waiting`: it keeps its old values, for `reason`. `Deferred`: the same while it is hibernated or suspended. `Updating`: it is getting the new values. `Observing`: it serves with them, and the waiting time runs. `Failed`: it does not serve with them, which stops the rollout.",
        },
        ROLLOUT_STATES,
      ),
    },
    optional: {
      wave: string(
        { description: "Its wave; `others` if its label names none.", absent: "The operator has no waves." },
        { maxLength: 63 },
      ),
      reason: string({ description: "Why it waits: a reason of the Reconciling condition." }, { maxLength: 64 }),
      message: string({ description: "What it waits for, or why it failed." }, { maxLength: 1024 }),
      values: string(
        { description: "The operator's images and defaults that apply to the archive now, as JSON." },
        { maxLength: 262_144 },
      ),
      verification,
      previous,
    },
  },
);
