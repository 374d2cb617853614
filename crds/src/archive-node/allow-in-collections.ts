/** Spec of an ArchiveNode: what ArchiveCollections may use. Their authors need not be allowed to change the archive. */
import { groupName, objectName, quantity, reference } from "../schema/formats.ts";
import { wholeBytesRule } from "../schema/meaning.ts";
import { atomicList, type Docs, object, set, string } from "../schema/structure.ts";
import { internalHosts } from "./allow-in-browser.ts";

const names = (docs: Docs) =>
  set(
    docs,
    string(
      { description: "A name, a prefix such as `history-*`, or `*`." },
      { minLength: 1, maxLength: 63, pattern: "^([a-z0-9][-_a-z0-9]*)?\\*?$" },
    ),
    { minItems: 1, maxItems: 256 },
  );

const forCollections = names({ description: "The collections that may use it.", absent: "All of `names`." });

export const allowInCollections = object(
  {
    description:
      "What the ArchiveCollections of this namespace may use at this archive. If one asks for more, its restrictions still apply, and only that part is left out. A change of the claims restarts the pods, which mount them.",
    absent: "No ArchiveCollection applies.",
  },
  {
    required: {
      names: names({
        description:
          "The collections and public names that such objects may declare. This includes existing ones with these names, such as those created in the browser.",
      }),
    },
    optional: {
      maxQuota: quantity({
        description: "Upper bound for the `quota` of each object, and the quota of one that has none.",
        absent: "No limit.",
        cel: [wholeBytesRule("max-quota-bytes", "allowInCollections.maxQuota")],
      }),
      volumes: atomicList(
        { description: "Folders that sources may read. Their claims are always mounted, read-only.", absent: "None." },
        object(
          { description: "One folder, with its subfolders." },
          {
            required: { claimName: objectName({ description: "PersistentVolumeClaim." }) },
            optional: {
              path: string({ description: "Folder inside the volume.", absent: "Its root." }, { maxLength: 1024 }),
              collections: forCollections,
            },
          },
        ),
        { maxItems: 64 },
      ),
      credentials: atomicList(
        { description: "Secrets that sources may use.", absent: "None." },
        object(
          { description: "One Secret." },
          {
            required: {
              secretRef: reference({
                description:
                  "Secret with the credentials of a bucket or a WASAPI service, and `host`, the host name of that service.",
              }),
            },
            optional: { collections: forCollections },
          },
        ),
        { maxItems: 64 },
      ),
      hosts: internalHosts,
      crawls: names({
        description:
          "The collections whose `siteRecords` may be crawled, with `networks`, `ignoreRobots`, `maxBytes`, `minDelay` and `contact` of `allowInCrawls`.",
        absent: "None: objects can only describe sites.",
      }),
      peers: set(
        {
          description: "FederationPeers that may be custodians, and so get the files of restricted collections.",
          absent: "None.",
        },
        objectName({ description: "Name of a FederationPeer, or a node id." }),
        { maxItems: 64 },
      ),
      groups: set(
        { description: "Groups that may keep the collections, including restricted ones.", absent: "None." },
        groupName({ description: "The archive's name for a group." }),
        { maxItems: 16 },
      ),
    },
  },
);
