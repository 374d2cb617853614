/** What an import reports about the settings that it does not take over as they are. */

export interface Note {
  /** A file with a line, or a setting. */
  readonly where: string;
  /** What is different here, and what the user can do. */
  readonly text: string;
}

/** Settings cannot be read, so nobody knows what they hide. */
export interface Unreadable {
  readonly unreadable: Note;
}
