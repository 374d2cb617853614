/** One source: an item of `spec.ingest` of an ArchiveNode, or of `spec.sources` of an ArchiveCollection. */
import type { TProperties } from "typebox";
import { cron, labelName, objectName, reference, timeZone, url } from "../schema/formats.ts";
import { cronRule } from "../schema/meaning.ts";
import { boolean, cel, object, set, string } from "../schema/structure.ts";
import { azureContainer, bucketFields } from "./storage.ts";

/**
 * @param id - prefix of the ids of its rules
 * @param field - name of the list, for the messages
 * @param own - optional fields that only this list has
 */
export const source = <Own extends TProperties>(id: string, field: string, own: Own) =>
  object(
    {
      description: "One source.",
      cel: [
        cel({
          id: `${id}-one-source`,
          rule: "[has(self.s3), has(self.volume), has(self.wasapi), has(self.http)].exists_one(one, one) || has(self.azure)",
          message: `each item of ${field} must have one source: set exactly one of s3, azure, volume, wasapi, http`,
        }),
        // A rule of its own, so that the compatibility check sees that the released one only gained an alternative.
        cel({
          id: `${id}-azure-alone`,
          rule: "!has(self.azure) || !(has(self.s3) || has(self.volume) || has(self.wasapi) || has(self.http))",
          message: `an item of ${field} with azure can have no other source: move s3, volume, wasapi or http to another item`,
        }),
        cel({
          id: `${id}-in-place-location`,
          rule: "!has(self.inPlace) || !self.inPlace || !has(self.wasapi)",
          message: `an item of ${field} with wasapi cannot have inPlace: remove inPlace, so that the files are copied`,
        }),
        cel({
          id: `${id}-copy-in-place`,
          rule: "!has(self.copy) || !self.copy || (has(self.inPlace) && self.inPlace)",
          message: `an item of ${field} without inPlace copies its files anyway: remove copy, or set inPlace`,
        }),
      ],
    },
    {
      required: { name: labelName({ description: "Name of the source, used in metrics and conditions." }) },
      optional: {
        ...own,
        schedule: cron(cronRule(`${id}-schedule`, `${field}[].schedule`), {
          description: "When to poll for new files, in `timeZone`.",
          absent: "Every five minutes, or less often for a large source with `inPlace`.",
        }),
        timeZone: timeZone(`${id}-time-zone`, `${field}[].timeZone`),
        inPlace: boolean({
          description:
            "Index the files and serve them from the source, without copying them. The archive never writes or deletes there. URLs must support ranges. Pods of releases without this feature do not get the source.",
          absent: "The files are copied into the archive's storage.",
        }),
        copy: boolean({
          description:
            "With `inPlace`: also copy the files into the archive's storage, in the background. Each is served from the source until its copy is verified. The ArchiveNode's condition SourcesLoaded reports the progress.",
          absent: "The files of a source with `inPlace` are not copied.",
        }),
        s3: object({ description: "A bucket." }, bucketFields("the files")),
        azure: azureContainer,
        volume: object(
          { description: "A volume mounted read-only." },
          {
            required: { claimName: objectName({ description: "PersistentVolumeClaim." }) },
            optional: {
              path: string({ description: "Folder inside the volume.", absent: "Its root." }, { maxLength: 1024 }),
            },
          },
        ),
        wasapi: object(
          { description: "A WASAPI service, such as Archive-It." },
          {
            required: { url: url({ description: "URL of its `webdata` endpoint." }) },
            optional: {
              sourceCollection: string(
                { description: "Collection at that service.", absent: "All that the credentials give access to." },
                { maxLength: 253 },
              ),
              credentialsRef: reference({
                description:
                  "Secret with `username` and `password`, or `token`. Its key `host` must contain the host of `url`; otherwise the credentials are not sent.",
              }),
            },
          },
        ),
        http: object(
          { description: "Files to download from URLs." },
          {
            required: {
              urls: set({ description: "URLs of the files." }, url({ description: "URL." }), {
                minItems: 1,
                maxItems: 64,
              }),
            },
          },
        ),
      },
    },
  );
