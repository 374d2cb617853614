/** Spec of an ArchiveNode: what Crawl objects may use. Their authors need not be allowed to change the archive. */
import { ignoreRobots } from "../schema/crawl-fields.ts";
import { duration, groupName, labelName, network, objectName, quantity } from "../schema/formats.ts";
import { object, set, string } from "../schema/structure.ts";
import { proxiesOfCrawls } from "./outgoing.ts";

export const allowInCrawls = object(
  {
    description:
      "What the Crawls of this namespace may use at this archive. Changes apply without a restart, also to running Crawls.",
    absent: "No Crawl runs here.",
  },
  {
    optional: {
      collections: set(
        { description: "Collections that Crawls may write to.", absent: "None." },
        string({ description: "Name of a collection." }, { minLength: 1, maxLength: 63 }),
        { maxItems: 256 },
      ),
      networks: set(
        {
          description: "Private networks that Crawls may fetch from. The NetworkPolicy opens them.",
          absent: "Only public addresses.",
        },
        network,
        { maxItems: 64 },
      ),
      sessions: set(
        {
          description: "Saved logins that Crawls may use. Their authors can then act in the name of these accounts.",
          absent: "None.",
        },
        labelName({ description: "Name of a saved login." }),
        { maxItems: 64 },
      ),
      peers: set(
        {
          description:
            "FederationPeers that Crawls may invite, and whose campaigns they may join. An invited peer sees the seeds, and adds files to the collection. The ArchiveNodes of a Crawl need not be listed.",
          absent: "None.",
        },
        objectName({ description: "Name of a FederationPeer." }),
        { maxItems: 64 },
      ),
      groups: set(
        {
          description:
            "Groups that Crawls may invite. Each invited member then sees the seeds, and adds files to the collection.",
          absent: "None.",
        },
        groupName({ description: "The archive's name for a group." }),
        { maxItems: 16 },
      ),
      headers: set(
        {
          description: "Request headers that Crawls may set, to any value. With `contact`, they cannot set `From`.",
          absent: "None.",
        },
        string(
          { description: "Name in either case, such as `Accept-Language`." },
          { maxLength: 64, pattern: "^[A-Za-z0-9-]+$", expected: "the name of a header: letters, digits and -" },
        ),
        { maxItems: 64 },
      ),
      userAgents: set(
        {
          description:
            "User agents that Crawls may use. A user agent also selects the rules in robots.txt. `contact` is added to each.",
          absent: "Only that of the archive.",
        },
        string({ description: "The whole user agent, or `*` for any." }, { minLength: 1, maxLength: 500 }),
        { maxItems: 16 },
      ),
      ignoreRobots: { ...ignoreRobots, description: "Hosts whose robots.txt Crawls may ignore." },
      proxies: proxiesOfCrawls,
      maxBytes: quantity({ description: "Upper bound for `limits.bytes` of each Crawl.", absent: "None." }),
      minDelay: duration({ description: "Lower bound for `politeness.delay` of each Crawl.", absent: "None." }),
      contact: string(
        {
          description: "URL or e-mail address for site owners. It is added to the user agent of every Crawl.",
          absent: "None.",
        },
        { pattern: "^[!-~]{1,200}$", expected: "a URL or an e-mail address in ASCII, without spaces", maxLength: 200 },
      ),
    },
  },
);
