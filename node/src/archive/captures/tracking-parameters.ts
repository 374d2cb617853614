/** Recognises the parameters that social networks, advertisers and newsletters append to other sites' URLs. Pure. */

const TRACKING_NAME =
  /^(?:(?:utm|mtm|hsa)_\w+|pk_(?:campaign|kwd|keyword|source|medium|content)|(?:fb|g|d|tw|tt|y)clid|msclkid|[gw]braid|gclsrc|gad_(?:source|campaignid)|srsltid|igsh(?:id)?|mibextid|li_fat_id|mc_[ce]id|mkt_tok|_hs(?:enc|mi)|__hs(?:tc|sc|fp)|_g[al])$/i;

export const isTrackingName = (name: string): boolean => TRACKING_NAME.test(name);

/** The other parameters stay as they are written. */
export function withoutTracking(url: string): string {
  const [path = "", query] = url.split(/\?(.*)/s, 2);
  const kept = query?.split("&").filter((text) => !isTrackingName(text.split("=", 1)[0] ?? "")) ?? [];
  return kept.length === 0 ? path : `${path}?${kept.join("&")}`;
}
