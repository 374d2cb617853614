/**
 * Masks credentials in what a crawl stores: sites also put session ids and tokens into their pages. The mask has the
 * same length, so that recorded lengths stay correct.
 */
import type { SessionState } from "./session-state.ts";

const WORD = /[\w~-]{8,4096}/g;
const MAX_WORD_BYTES = 4_096;
const MAX_WORDS = 500;
const HIDDEN = "x".charCodeAt(0);
/** Transitions between letters and digits. */
const SWITCHES = /\d(?=[a-z])|[a-z](?=\d)/gi;

/** Whether a word looks random. Cookies also hold ordinary words, such as `bootstrap5` or a date, which pages need. */
function looksRandom(word: string): boolean {
  const switches = word.replace(/[~_-]/g, "").match(SWITCHES)?.length ?? 0;
  return switches >= 3 || /^\d{16,}$/.test(word);
}

/** For those who do not know the secrets: removes each word that could contain one, except from the hosts of URLs. */
export const withoutRandomWords = (text: string): string =>
  text.replace(/:\/\/[^/\s?#&;]*|([\w~-]{8,})/g, (whole, word = "") =>
    looksRandom(String(word)) || /\d{16}/.test(String(word)) ? "…" : whole,
  );

/** Pages use such ids to request a user's resources. */
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

export class SecretMasker {
  /** The newest one is the last. */
  readonly #words = new Map<string, Buffer>();

  /** @param text - value of a cookie or header, or what a page keeps in the browser */
  learn(text: string): void {
    for (const word of `${text} ${unescaped(text)}`.match(WORD) ?? []) {
      if (!looksRandom(word)) continue;
      this.#words.delete(word);
      this.#words.set(word, Buffer.from(word));
    }
    for (const oldest of this.#words.keys()) {
      if (this.#words.size <= MAX_WORDS) return;
      this.#words.delete(oldest);
    }
  }

  /** @param isHidden - hidden from scripts, like cookies that are credentials on their own */
  learnCookie(value: string, isHidden: boolean): void {
    if (isHidden || !UUID.test(value)) this.learn(value);
  }

  hideInText(text: string): string {
    return this.hide(Buffer.from(text)).toString();
  }

  /** @returns the same buffer when there is nothing to hide, or else a copy */
  hide(bytes: Buffer): Buffer {
    let hidden = bytes;
    for (const word of this.#words.values()) {
      for (let at = hidden.indexOf(word); at !== -1; at = hidden.indexOf(word, at + word.length)) {
        if (hidden === bytes) hidden = Buffer.from(bytes);
        hidden.fill(HIDDEN, at, at + word.length);
      }
    }
    return hidden;
  }

  /** The same for a stream of chunks. @param found - called when there was something to hide */
  async *hideIn(chunks: AsyncIterable<Uint8Array>, found: () => void): AsyncGenerator<Buffer, void> {
    let rest: Buffer = Buffer.alloc(0);
    for await (const chunk of chunks) {
      const whole = Buffer.concat([rest, chunk]);
      const hidden = this.hide(whole);
      if (hidden !== whole) found();
      // A word may continue in the next chunk.
      const end = Math.max(0, hidden.length - MAX_WORD_BYTES);
      if (end > 0) yield hidden.subarray(0, end);
      rest = hidden.subarray(end);
    }
    if (rest.length > 0) yield rest;
  }
}

export function secretsOf({ cookies, origins }: SessionState): SecretMasker {
  const secrets = new SecretMasker();
  for (const { localStorage } of origins) for (const { value } of localStorage) secrets.learn(value);
  for (const { value, httpOnly } of cookies) secrets.learnCookie(value, httpOnly);
  return secrets;
}

function unescaped(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
