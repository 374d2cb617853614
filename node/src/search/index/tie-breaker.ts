/**
 * Orders documents that have the same score, in the same way in every index. It uses a hash, which is small enough to
 * be held in memory for each document, and prefers neither hosts nor collections. Pure.
 */
export function tieBreakerOf({ urlkey, digest }: { readonly urlkey: string; readonly digest: string }): number {
  // FNV-1a with a final mix, so that strings that differ only at the end get distant hashes.
  let value = 0x811c9dc5;
  for (let index = 0; index < urlkey.length; index += 1) {
    value = Math.imul(value ^ urlkey.charCodeAt(index), 0x01000193);
  }
  for (let index = 0; index < digest.length; index += 1) {
    value = Math.imul(value ^ digest.charCodeAt(index), 0x01000193);
  }
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  return (value ^ (value >>> 13)) >>> 0;
}
