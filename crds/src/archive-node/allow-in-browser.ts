/** Spec of an ArchiveNode: what the sources and notifications that are created in the browser may use. */
import { objectName, reference } from "../schema/formats.ts";
import { atomicList, object, set, string } from "../schema/structure.ts";

export const internalHosts = set(
  {
    description: "Servers that may have an internal address or an unusual port. The NetworkPolicy opens their ports.",
    absent: "Only public addresses.",
  },
  string(
    { description: "`host:port` in lower case, such as `minio.storage.svc:9000`." },
    {
      maxLength: 260,
      pattern: "^([-a-z0-9._]+|\\[[0-9a-f:]+\\]):[1-9][0-9]{0,4}$",
      expected: "a host in lower case with a port, such as files.example.org:443",
    },
  ),
  { maxItems: 64 },
);

export const allowInBrowser = object(
  {
    description:
      "What sources and notifications that administrators create in the browser, by command or through the API may use. A change of the claims or Secrets restarts the pods, which mount them.",
    absent: "No volumes, no credentials, and only public addresses.",
  },
  {
    optional: {
      claimNames: set(
        { description: "Claims that are mounted read-only, so that sources can read their folders.", absent: "None." },
        objectName({ description: "PersistentVolumeClaim." }),
        { maxItems: 16 },
      ),
      credentialsRefs: atomicList(
        { description: "Secrets that sources may use.", absent: "None." },
        reference({
          description:
            "Secret with the credentials of a bucket or a WASAPI service, and `host`, the host name of that service.",
        }),
        { maxItems: 16 },
      ),
      hosts: internalHosts,
    },
  },
);
