/** Spec of an ArchiveNode: how its pods reach servers outside the cluster. */
import { dataKey, labelName, objectName, reference } from "../schema/formats.ts";
import { cel, enumOf, mapList, object, set, string } from "../schema/structure.ts";

function proxyUrl(id: string, field: string) {
  return string(
    {
      description: "Such as `http://proxy.example.org:3128`.",
      cel: [
        cel({
          id,
          rule: "self.matches('^https?://[^/?#@* ]+/?$')",
          message: `${field}.url must consist of http:// or https://, a host, and optionally a port; put credentials into the Secret of credentialsRef`,
        }),
      ],
    },
    { maxLength: 280 },
  );
}

const credentialsRef = reference({
  description: "Secret with `username` and `password` for the proxy. New contents apply without a restart.",
  absent: "No credentials are sent.",
});

export const outgoingProxy = object(
  {
    description:
      "The HTTP proxy for connections to peers, websites, sources, buckets, the login provider, webhooks and public mail servers. Services of the cluster and the archive's own pods are reached directly. It replaces the operator's setting as a whole. A change restarts the pods.",
    absent: "That of the operator's chart, if it has one.",
    cel: [
      cel({
        id: "outgoing-proxy-url-or-disabled",
        rule: "has(self.url) || (has(self.mode) && self.mode == 'Disabled')",
        message: "outgoingProxy needs a proxy: set outgoingProxy.url, or set outgoingProxy.mode to Disabled",
        fieldPath: ".url",
        reason: "FieldValueRequired",
      }),
    ],
  },
  {
    optional: {
      mode: enumOf({ description: "`Disabled`: no proxy is used, not even the operator's.", absent: "`Enabled`." }, [
        "Enabled",
        "Disabled",
      ]),
      url: proxyUrl("outgoing-proxy-url-form", "outgoingProxy"),
      noProxy: set(
        { description: "Further destinations that are reached directly.", absent: "None." },
        string(
          { description: "A domain with its subdomains, an address or a range, as in `NO_PROXY`." },
          {
            minLength: 1,
            maxLength: 260,
            pattern: "^[^,\\s]+$",
            expected: "one domain, address or range, without commas or spaces",
          },
        ),
        { maxItems: 128 },
      ),
      credentialsRef,
    },
  },
);

export const crawlProxy = object(
  { description: "A proxy for this crawl, for example in another country.", absent: "That of the archive." },
  { required: { url: proxyUrl("crawl-proxy-url-form", "crawl[].proxy") }, optional: { credentialsRef } },
);

export const proxiesOfCrawls = mapList(
  {
    description:
      "Proxies that Crawls may choose by name. A proxy with a private address must also be in `networks`. Names that the archive cannot resolve are left to the proxy, so it must refuse its own internal hosts.",
    absent: "None.",
  },
  "name",
  object(
    { description: "One proxy." },
    {
      required: {
        name: labelName({ description: "Its name in `spec.proxy` of a Crawl." }),
        url: proxyUrl("allowed-proxy-url-form", "allowInCrawls.proxies[]"),
      },
      optional: { credentialsRef },
    },
  ),
  { maxItems: 16 },
);

export const additionalCAs = object(
  {
    description:
      "CA certificates that outgoing connections, except to Redis, trust besides the public ones, such as that of a proxy that inspects TLS. They make no peer trusted. Setting or removing the field restarts the pods.",
    absent: "Those of the operator's chart, if it has any.",
  },
  {
    required: { name: objectName({ description: "ConfigMap or Secret, in this namespace." }) },
    optional: {
      kind: enumOf({ description: "Kind of the object.", absent: "`ConfigMap`." }, ["ConfigMap", "Secret"]),
      key: dataKey({ description: "Key inside it, with at most 512 KiB of PEM certificates.", absent: "`ca.crt`." }),
    },
  },
);
