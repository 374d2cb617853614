/** A translation that is made from the English catalog, with words as long as German or Welsh ones. */
import { exportedCatalog } from "../../../node/src/features/curate/languages/catalogs.ts";

/** The region XA is reserved for private use. */
export const PSEUDO_TAG = "en-XA";

/** "Settings" becomes "Settingsööööö". */
const longer = (word: string): string => word + "ö".repeat(Math.min(6, Math.ceil(word.length * 0.6)));

/** Text is at even depths of braces, and ICU syntax at odd ones. */
function translated(message: string): string {
  let depth = 0;
  return message.replace(/[{}]|<\/?\w+>|[A-Za-z]{3,}/g, (token) => {
    depth += Number(token === "{") - Number(token === "}");
    return depth % 2 === 0 && /^\w/.test(token) ? longer(token) : token;
  });
}

/** The content of an ARB file. @param suffix - of each message */
export function pseudoCatalog({ isForReaders = false, suffix = "" } = {}): string {
  const english = JSON.parse(exportedCatalog({ language: PSEUDO_TAG }, isForReaders)) as Record<string, string>;
  const messages = Object.entries(english).filter(([key]) => !key.startsWith("@"));
  return JSON.stringify(Object.fromEntries(messages.map(([key, message]) => [key, translated(message) + suffix])));
}
