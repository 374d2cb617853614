/** The status of the sources whose files stay in place. */
import { byteCount, count } from "../schema/formats.ts";
import { mapList, object, string } from "../schema/structure.ts";

export const sourceStatus = mapList(
  { description: "The sources with `inPlace`; at most 64. Progress is updated at most twice a minute." },
  "name",
  object(
    { description: "One source." },
    {
      required: { name: string({ description: "Its name." }, { minLength: 1, maxLength: 63 }) },
      optional: {
        files: count({ description: "Files that are served from the source. With `copy`: that remain to be copied." }),
        bytes: byteCount({ description: "Their size." }),
        pendingFiles: count({ description: "Files that were found and are not indexed yet." }),
        pendingBytes: byteCount({ description: "Their size." }),
        remainingSeconds: count({ description: "Estimated time until they are indexed." }),
        growingFiles: count({ description: "Files that are still being written. They are indexed afterwards." }),
        changedFiles: count({ description: "Indexed files whose content was replaced. They are not served." }),
        missingFiles: count({ description: "Indexed files that the source no longer has." }),
      },
    },
  ),
  { maxItems: 64 },
);
