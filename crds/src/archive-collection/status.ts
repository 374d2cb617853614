/** Status of an ArchiveCollection: the collection as the primary of its ArchiveNode reports it. */
import { copyFigures, copyState } from "../archive-node/copies.ts";
import { sourceStatus } from "../archive-node/source-status.ts";
import {
  ARCHIVE_COLLECTION_CONDITIONS,
  type ArchiveCollectionConditionType,
} from "../conditions/archive-collection.ts";
import { byteCount, conditions, count, observedGeneration } from "../schema/formats.ts";
import { atomicList, object, string } from "../schema/structure.ts";

const CONDITION_TYPES = Object.keys(ARCHIVE_COLLECTION_CONDITIONS) as ArchiveCollectionConditionType[];

export const ArchiveCollectionStatusSchema = object(
  { description: "What the operator observed. The size can lag by a minute or more." },
  {
    optional: {
      observedGeneration: observedGeneration(),
      collectionName: string({ description: "Name of the collection in the archive." }, { maxLength: 63 }),
      files: count({ description: "Its files, when the archive last reported them." }),
      bytes: byteCount({ description: "Their size." }),
      quotaBytes: byteCount({ description: "The quota that applies. Absent: no limit." }),
      size: string({ description: "Size and quota, such as `1.2 GB/10 GB`." }, { maxLength: 32 }),
      copies: object(
        { description: "Its copy map. `kubectl archive copies` shows the holders and the files at risk." },
        { required: { state: copyState }, optional: copyFigures },
      ),
      sources: sourceStatus,
      problemCount: count({ description: "The number of `problems`." }),
      problems: atomicList(
        { description: "What needs attention in this collection, errors first. No message quotes a rule." },
        object(
          { description: "The problems with one code." },
          {
            required: {
              code: string({ description: "Its code in the list of problems." }, { maxLength: 64 }),
              severity: string({ description: "`error` or `warning`." }, { maxLength: 16 }),
              message: string({ description: "What is wrong, and what to do." }, { maxLength: 1024 }),
            },
          },
        ),
        { maxItems: 32 },
      ),
      conditions: conditions(CONDITION_TYPES),
    },
  },
);
