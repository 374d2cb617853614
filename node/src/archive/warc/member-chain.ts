/**
 * Decodes gzip members as one stream when a record continues from one member into the next. It does not continue into a
 * member that starts with a record, so that a record with a wrong length never overruns those after it.
 */
import type { SourceWindow } from "./byte-source.ts";
import { type MemberCodec, MemberDamage, type MemberOutcome, type MemoryLimits, PROBE_BYTES } from "./members.ts";

/** Where a member starts: in the file, and in the decoded bytes of the chain. */
interface Start {
  readonly offset: number;
  readonly position: number;
}

export class MemberChain {
  readonly #window: SourceWindow;
  readonly #codec: MemberCodec;
  readonly #limits: MemoryLimits;
  readonly #starts: Start[];
  #read = 0;

  constructor(window: SourceWindow, codec: MemberCodec, offset: number, limits: MemoryLimits) {
    this.#window = window;
    this.#codec = codec;
    this.#limits = limits;
    this.#starts = [{ offset, position: 0 }];
  }

  /** Position in the file of the member that is being decoded; once all are read, of the end of the last one. */
  get offset(): number {
    return this.#starts.at(-1)?.offset ?? 0;
  }

  /** Stored bytes that were read of the member at `offset` before it failed. */
  get readBytes(): number {
    return this.#read;
  }

  /** Stored bytes of the first member when it holds all decoded bytes up to `position`; else 0. */
  lengthUpTo(position: number): number {
    const [first, second] = this.#starts;
    if (first === undefined || second === undefined || second.position < position) return 0;
    return second.offset - first.offset;
  }

  /** The member that holds the decoded byte at `position`, and how many decoded bytes of that member come before it. */
  placeOf(position: number): { readonly offset: number; readonly skip: number } {
    const start = this.#starts.findLast((each) => each.position <= position) ?? { offset: 0, position: 0 };
    return { offset: start.offset, skip: position - start.position };
  }

  /**
   * @param opened - the first member, if the caller has opened it
   * @throws MemberDamage when a member cannot be decoded to its end
   */
  async *chunks(opened?: MemberOutcome): AsyncGenerator<Uint8Array, void> {
    let position = 0;
    let { offset } = this;
    let outcome = opened ?? (await this.#open(offset));
    while (outcome.kind !== "skipped") {
      if (outcome.kind === "damaged") throw this.#failed(outcome.reason);
      const parts = outcome.kind === "whole" ? [outcome.bytes] : this.#watched(outcome);
      for await (const part of parts) {
        position += part.length;
        yield part;
      }
      offset += outcome.kind === "whole" ? outcome.length : outcome.member.length;
      this.#starts.push({ offset, position });
      if (!(await this.#continuesAt(offset))) return;
      outcome = await this.#open(offset);
    }
  }

  #open(offset: number): Promise<MemberOutcome> {
    return this.#codec.open(this.#window, offset, this.#limits);
  }

  #failed(reason: string): MemberDamage {
    this.#read = 1;
    return new MemberDamage(reason);
  }

  async *#watched({ chunks, member }: Extract<MemberOutcome, { kind: "streamed" }>): AsyncGenerator<Uint8Array, void> {
    try {
      yield* chunks;
    } finally {
      this.#read = member.read;
    }
  }

  async #continuesAt(offset: number): Promise<boolean> {
    const start = await this.#window.view(offset, PROBE_BYTES);
    return this.#codec.startsAt(start) && !this.#codec.probe(start);
  }
}
