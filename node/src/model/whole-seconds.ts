/** The time format of documents, journals and reports: RFC 3339 in UTC, without fractional seconds. */
export const wholeSeconds = (time: Date): string => `${time.toISOString().slice(0, 19)}Z`;
