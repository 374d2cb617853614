/** The settings for outgoing proxies: the member `outgoing` of the configuration, and the `proxy` of a crawl. */
import Type, { type Static } from "typebox";
import { PATH } from "../settings/fields.ts";
import { OUTGOING_VARIABLES } from "./variables.ts";

/** A proxy's URL without credentials. The scheme may be omitted. */
const PROXY_URL_PATTERN = "^(https?://)?([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?/?$";

const proxyUrl = (description: string, variable: string) =>
  Type.Optional(
    Type.String({
      pattern: `^$|${PROXY_URL_PATTERN}`,
      maxLength: 300,
      description: `${description}, such as \`http://proxy.example.org:3128\`, without credentials. Empty: no proxy.`,
      "x-absent": `the variable \`${variable}\``,
    }),
  );

export const OutgoingConfigSchema = Type.Object(
  {
    httpProxy: proxyUrl("Proxy for `http` URLs", "HTTP_PROXY"),
    httpsProxy: proxyUrl("Proxy for `https` URLs, peers and mail servers", "HTTPS_PROXY"),
    noProxy: Type.Optional(
      Type.Array(Type.String({ maxLength: 300 }), {
        maxItems: 256,
        description:
          "Destinations that are reached directly: domains with their subdomains, addresses, networks such as " +
          "`10.0.0.0/8`, or `*`. A domain or address may have a port.",
        "x-absent": "the variable `NO_PROXY`",
      }),
    ),
    proxyCredentials: Type.Optional(
      Type.String({
        ...PATH,
        description: "Folder with the files `username` and `password` for the proxy. Read for each connection.",
        "x-absent": `the variable \`${OUTGOING_VARIABLES.proxyCredentials}\`, or the credentials in the proxy's variable`,
      }),
    ),
    caFile: Type.Optional(
      Type.String({
        ...PATH,
        description:
          "File with CA certificates (PEM) that are trusted besides the public ones (not for Redis), such as that of a " +
          "proxy that inspects TLS. Read for each connection.",
        "x-absent": `the variable \`${OUTGOING_VARIABLES.caFile}\``,
      }),
    ),
  },
  {
    description: "The [proxy for outgoing connections](../operate/proxy.md), and additional CAs.",
    "x-absent": "the environment variables",
  },
);
export type OutgoingConfig = Static<typeof OutgoingConfigSchema>;

export const CrawlProxySchema = Type.Object(
  {
    url: Type.String({
      pattern: PROXY_URL_PATTERN,
      maxLength: 300,
      description: "URL of the proxy, such as `http://proxy.example.org:3128`, without credentials.",
    }),
    credentials: Type.Optional(
      Type.String({
        ...PATH,
        description: "Folder with the files `username` and `password`.",
        "x-absent": "the proxy needs no credentials",
      }),
    ),
  },
  {
    description: "A [proxy for this crawl](outgoing-proxy.md#a-proxy-for-one-crawl), for example in another country.",
    "x-absent": "the proxy of the node, if it has one",
  },
);
export type CrawlProxy = Static<typeof CrawlProxySchema>;
