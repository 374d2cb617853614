/** A real network and a real S3 server for a consortium. */
import { freePort } from "../../testkit/free-port.ts";
import { type ThrottlingProxy, throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import type { Member } from "./member.ts";
import type { Surroundings } from "./surroundings.ts";

/** Each link is a proxy, which closes and refuses connections during a partition. */
export function realSurroundings(cleanUp: AsyncDisposableStack): Surroundings {
  const links: { readonly isCut: () => boolean; readonly proxy: ThrottlingProxy }[] = [];
  let cutOff: readonly Member[] = [];
  return {
    link: async (from, to) => {
      const closedPort = await freePort();
      const isCut = (): boolean => cutOff.includes(from) !== cutOff.includes(to);
      const proxy = cleanUp.use(await throttlingProxy(() => (isCut() ? closedPort : to.port), Infinity));
      links.push({ isCut, proxy });
      return proxy.port;
    },
    partition: (side) => {
      cutOff = side;
      for (const { isCut, proxy } of links) if (isCut()) proxy.cut();
    },
    bucket: s3Bucket,
  };
}
