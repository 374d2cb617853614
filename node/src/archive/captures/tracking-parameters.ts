/** Recognises the parameters that social networks, advertisers and newsletters append to other sites' URLs. Pure. */

const FAMILIES = ["utm_", "mtm_", "hsa_"];
const NAMES =
  `pk_campaign pk_kwd pk_keyword pk_source pk_medium pk_content fbclid gclid dclid twclid ttclid yclid msclkid
  gbraid wbraid gclsrc gad_source gad_campaignid srsltid igsh igshid mibextid li_fat_id mc_cid mc_eid mkt_tok
  _hsenc _hsmi __hstc __hssc __hsfp _ga _gl`.split(/\s+/);
const TRACKING_NAME = new RegExp(`^(?:(?:${FAMILIES.join("|")})\\w+|${NAMES.join("|")})$`, "i");

/** Every name begins with one of these. Sorted. */
export const TRACKING_STARTS: readonly string[] = [...FAMILIES, ...NAMES].sort();

export const isTrackingName = (name: string): boolean => TRACKING_NAME.test(name);

/** The other parameters stay as they are written. */
export function withoutTracking(url: string): string {
  const [path = "", query] = url.split(/\?(.*)/s, 2);
  const kept = query?.split("&").filter((text) => !isTrackingName(text.split("=", 1)[0] ?? "")) ?? [];
  return kept.length === 0 ? path : `${path}?${kept.join("&")}`;
}

/** A sort key, and that of its page if it has tracking parameters. A restriction of either hides a capture. */
export function withPlainKey(urlkey: string): readonly string[] {
  const plain = urlkey.includes("?") ? withoutTracking(urlkey) : urlkey;
  return plain === urlkey ? [urlkey] : [urlkey, plain];
}
